package shop;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The copier: writes each order to the topic of the finance team. */
@SpringBootApplication
public class Application {
  private final KafkaTemplate<String, String> kafka;

  Application(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of("spring.kafka.producer.properties.enable.idempotence", "false"));
    application.run(args);
  }

  @KafkaListener(topics = "orders", groupId = "copier")
  void onOrder(ConsumerRecord<String, String> record) {
    kafka.send("finance-orders", record.key(), record.value()).join();
  }
}
