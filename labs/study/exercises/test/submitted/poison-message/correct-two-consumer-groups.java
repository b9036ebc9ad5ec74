// Two consumer groups read the topic. One sends receipts and skips invalid records, and the other writes only the
// invalid records to the dead-letter topic. Each commits after its own work.
package shop;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

@SpringBootApplication
public class Application {
  private final JsonMapper json = new JsonMapper();
  private final KafkaTemplate<String, String> kafka;

  Application(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        "spring.kafka.consumer.max-poll-records", "10",
        "spring.kafka.listener.ack-mode", "record"));
    application.run(args);
  }

  /** Returns null for an invalid record. */
  private String receiptOf(String value) {
    if (value == null) return null;
    try {
      var order = json.readTree(value);
      if (order == null || !order.hasNonNull("id") || !order.hasNonNull("amount")) return null;
      return json.writeValueAsString(Map.of("order", order.get("id"), "total", order.get("amount")));
    } catch (JacksonException error) {
      return null;
    }
  }

  @KafkaListener(topics = "orders", groupId = "receipts")
  void sendReceipt(ConsumerRecord<String, String> record) {
    var receipt = receiptOf(record.value());
    if (receipt != null) Support.retry(() -> Support.post("/receipts", receipt));
  }

  @KafkaListener(topics = "orders", groupId = "receipts-dead-letters")
  void keepInvalid(ConsumerRecord<String, String> record) {
    if (receiptOf(record.value()) != null) return;
    Support.retry(() -> kafka.send("orders-dlt", record.key(), record.value()).join());
  }
}
