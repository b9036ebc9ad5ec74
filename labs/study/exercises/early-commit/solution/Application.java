package shop;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Shipping: books a shipment for each order. */
@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of("spring.kafka.consumer.enable-auto-commit", "false"));
    application.run(args);
  }

  // The container commits after the listener has returned, so the listener returns only when the work is done.
  @KafkaListener(topics = "orders", groupId = "shipping")
  void onOrder(String order) {
    Support.retry(() -> Support.post("/shipments", order));
  }
}
