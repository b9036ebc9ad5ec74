package shop;

import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.util.backoff.FixedBackOff;

/** The copier: writes each order to the topic of the finance team. */
@SpringBootApplication
public class Application {
  private final KafkaTemplate<String, String> kafka;

  Application(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        // With a prefix, Spring Boot gives the container a KafkaTransactionManager. Each instance needs its own prefix.
        "spring.kafka.producer.transaction-id-prefix", "copier-" + UUID.randomUUID() + "-",
        "spring.kafka.consumer.isolation-level", "read_committed"));
    application.run(args);
  }

  // After an abort, the default processor tries a record ten times and then skips it.
  @Bean
  static DefaultAfterRollbackProcessor<Object, Object> afterRollback() {
    return new DefaultAfterRollbackProcessor<>(new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  // The container starts a transaction, calls the listener, adds the input offset and commits.
  @KafkaListener(topics = "orders", groupId = "copier")
  void onOrder(ConsumerRecord<String, String> record) {
    kafka.send("finance-orders", record.key(), record.value()).join();
  }
}
