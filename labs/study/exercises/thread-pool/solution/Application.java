package shop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Tracking: passes each event of an order to the tracking API. */
@SpringBootApplication
public class Application {
  private static final int WORKERS = 8;

  // One queue per thread. The events of an order have the same key, so they share a queue.
  private final List<ExecutorService> queues =
      Stream.generate(Executors::newSingleThreadExecutor).limit(WORKERS).toList();

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @KafkaListener(topics = "order-events", groupId = "tracking", batch = "true")
  void onEvents(List<ConsumerRecord<String, String>> records) {
    var calls = new ArrayList<CompletableFuture<Void>>();
    for (var record : records) {
      var queue = queues.get(Math.floorMod(record.key().hashCode(), WORKERS));
      calls.add(CompletableFuture.runAsync(() -> track(record), queue));
    }
    // The container commits the whole batch when the listener returns, so it waits for every queue.
    calls.forEach(CompletableFuture::join);
  }

  private void track(ConsumerRecord<String, String> record) {
    Support.retry(() -> Support.post("/events", record.value()));
  }
}
