// Sends all records of a poll at once, with one thread each, and commits when all have succeeded.
// A batch of 40 takes as long as one call, so only a failed call can exceed max.poll.interval.ms.
package shop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

@SpringBootApplication
public class Application {
  private final ExecutorService pool = Executors.newCachedThreadPool();

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @KafkaListener(topics = "orders", groupId = "labels", batch = "true",
      properties = {"max.poll.interval.ms=6000", "session.timeout.ms=6000", "max.poll.records=40"})
  void onOrders(List<String> orders) {
    var calls = orders.stream()
        .map(order -> CompletableFuture.runAsync(() -> Support.retry(() -> Support.post("/labels", order)), pool))
        .toList();
    calls.forEach(CompletableFuture::join);
  }
}
