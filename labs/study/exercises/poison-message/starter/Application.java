package shop;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;
import tools.jackson.databind.json.JsonMapper;

/** Receipts: has the mail API send a receipt for each order. */
@SpringBootApplication
public class Application {
  record Order(String id, int amount) {}

  record Receipt(String order, int total) {}

  private final JsonMapper json = new JsonMapper();

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  // No receipt may be lost, so every error is retried.
  @Bean
  static DefaultErrorHandler errorHandler() {
    var handler = new DefaultErrorHandler(new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
    handler.setRetryListeners((record, error, attempt) -> System.err.println("Failed: " + error.getCause()));
    return handler;
  }

  @KafkaListener(topics = "orders", groupId = "receipts")
  void onOrder(ConsumerRecord<String, String> record) {
    var order = json.readValue(record.value(), Order.class);
    Support.post("/receipts", json.writeValueAsString(new Receipt(order.id(), order.amount())));
  }
}
