package shop;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** Accepts every message, and does nothing with it. */
@SpringBootApplication
public class Application {
  public static void main(String[] args) throws IOException {
    if (System.getenv("PORT") != null) Support.serve(body -> {});
    else SpringApplication.run(Application.class, args);
  }

  @KafkaListener(topicPattern = "order.*", groupId = "idle")
  void onOrder(String order) {}
}
