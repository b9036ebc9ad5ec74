package shop;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;
import tools.jackson.core.JacksonException;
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

  @Bean
  static DefaultErrorHandler errorHandler(KafkaTemplate<String, String> kafka) {
    // The recoverer writes to orders-dlt, with the error and the original offset in headers, and waits for Kafka.
    var deadLetters = new DeadLetterPublishingRecoverer(kafka);
    // A transient error: the next record would fail too, so waiting is right.
    var handler = new DefaultErrorHandler(deadLetters, new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
    // Permanent errors: no retry can succeed. Jackson throws IllegalArgumentException for a record without a value.
    handler.addNotRetryableExceptions(JacksonException.class, IllegalArgumentException.class);
    handler.setRetryListeners((record, error, attempt) -> System.err.println("Failed: " + error.getCause()));
    return handler;
  }

  @KafkaListener(topics = "orders", groupId = "receipts")
  void onOrder(ConsumerRecord<String, String> record) {
    var order = json.readValue(record.value(), Order.class);
    Support.post("/receipts", json.writeValueAsString(new Receipt(order.id(), order.amount())));
  }
}
