// Calls the API in the listener and commits afterwards, but skips an order 35 seconds after its first attempt.
// Breaks "every order must arrive" when a call hangs for 12 seconds and then fails for 30 more (42 in total).
package shop;

import java.io.UncheckedIOException;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

@SpringBootApplication
public class Application {
  private static final long RETRY_MS = 35_000;

  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        "spring.kafka.consumer.enable-auto-commit", "false",
        "spring.kafka.consumer.max-poll-records", "5",
        "spring.kafka.listener.ack-mode", "record"));
    application.run(args);
  }

  @KafkaListener(topics = "orders", groupId = "shipping")
  void onOrder(String order) {
    long deadline = System.currentTimeMillis() + RETRY_MS;
    Support.retry(() -> {
      try {
        Support.post("/shipments", order);
      } catch (UncheckedIOException error) {
        if (System.currentTimeMillis() < deadline) throw error;
        System.err.println("Skipping an order that the warehouse does not accept: " + order);
      }
    });
  }
}
