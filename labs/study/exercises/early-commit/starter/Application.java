package shop;

import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Shipping: books a shipment for each order. */
@SpringBootApplication
public class Application {
  // The warehouse is slow at times, so the calls have a queue.
  private final ExecutorService queue = Executors.newSingleThreadExecutor();

  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        "spring.kafka.consumer.enable-auto-commit", "true",
        "spring.kafka.consumer.auto-commit-interval", "1000ms"));
    application.run(args);
  }

  @KafkaListener(topics = "orders", groupId = "shipping")
  void onOrder(String order) {
    queue.execute(() -> Support.retry(() -> Support.post("/shipments", order)));
  }
}
