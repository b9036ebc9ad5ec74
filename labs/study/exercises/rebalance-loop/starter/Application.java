package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Labels: has the carrier's API print a label for each order. */
@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @KafkaListener(topics = "orders", groupId = "labels", properties = {"max.poll.interval.ms=6000"})
  void onOrder(String order) {
    Support.retry(() -> Support.post("/labels", order));
  }
}
