package shop;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Loyalty: credits the points for each order. */
@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @KafkaListener(topics = "orders", groupId = "loyalty", concurrency = "1")
  void onOrder(ConsumerRecord<String, String> record) {
    Support.retry(() -> Support.post("/points", record.value()));
  }
}
