package shop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Tracking: passes each event of an order to the tracking API. */
@SpringBootApplication
public class Application {
  private static final int WORKERS = 8;

  private final ExecutorService pool = Executors.newFixedThreadPool(WORKERS);

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @KafkaListener(topics = "order-events", groupId = "tracking", batch = "true")
  void onEvents(List<ConsumerRecord<String, String>> records) {
    var calls = new ArrayList<CompletableFuture<Void>>();
    for (var record : records) {
      calls.add(CompletableFuture.runAsync(() -> track(record), pool));
    }
    calls.forEach(CompletableFuture::join);
  }

  private void track(ConsumerRecord<String, String> record) {
    Support.retry(() -> Support.post("/events", record.value()));
  }
}
