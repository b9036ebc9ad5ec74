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

  // At 400 ms per call, five records take two seconds, well within max.poll.interval.ms. The default is 500.
  @KafkaListener(topics = "orders", groupId = "labels",
      properties = {"max.poll.interval.ms=6000", "max.poll.records=5"})
  void onOrder(String order) {
    Support.retry(() -> Support.post("/labels", order));
  }
}
