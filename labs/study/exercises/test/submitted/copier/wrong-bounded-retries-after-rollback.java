// Uses container-managed transactions, but the after-rollback processor skips a record after four retries.
// Breaks "exactly once" when Kafka rejects the writes of a record for 10 seconds: that record is lost.
package shop;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.AfterRollbackProcessor;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication
public class Application {
  private final KafkaTemplate<String, String> kafka;

  Application(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        "spring.kafka.producer.transaction-id-prefix", "copier-",
        "spring.kafka.consumer.isolation-level", "read_committed"));
    application.run(args);
  }

  @Bean
  static AfterRollbackProcessor<Object, Object> afterRollback() {
    return new DefaultAfterRollbackProcessor<>(new FixedBackOff(1000, 4));
  }

  @KafkaListener(topics = "orders", groupId = "copier")
  void onOrder(ConsumerRecord<String, String> record) {
    kafka.send("finance-orders", record.key(), record.value()).join();
  }
}
