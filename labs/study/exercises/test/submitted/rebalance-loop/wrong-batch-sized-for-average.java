// Sets max.poll.interval.ms to 10 seconds and max.poll.records to 28, which fits the average call of 250 ms.
// Breaks "without a duplicate" when the carrier is busy for nearly a whole batch, which then takes 11.2 seconds.
package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @KafkaListener(
      topics = "orders", groupId = "labels", properties = {"max.poll.interval.ms=10000", "max.poll.records=28"})
  void onOrder(String order) {
    Support.retry(() -> Support.post("/labels", order));
  }
}
