// Makes one attempt per delivery. After a failure the error handler seeks back and pauses the container, without limit.
package shop;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.ContainerPausingBackOffHandler;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.ListenerContainerPauseService;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication
public class Application {
  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        "spring.kafka.consumer.max-poll-records", "10",
        "spring.kafka.listener.ack-mode", "record",
        "spring.kafka.listener.poll-timeout", "200ms"));
    application.run(args);
  }

  @Bean
  static DefaultErrorHandler errorHandler() {
    var scheduler = new ThreadPoolTaskScheduler();
    scheduler.initialize();
    var pausing = new ContainerPausingBackOffHandler(new ListenerContainerPauseService(null, scheduler));
    return new DefaultErrorHandler(null, new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS), pausing);
  }

  @KafkaListener(topics = "orders", groupId = "shipping")
  void onOrder(String order) {
    Support.post("/shipments", order);
  }
}
