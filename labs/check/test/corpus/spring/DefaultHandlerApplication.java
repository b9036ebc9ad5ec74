package handler;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Bug: loses messages in an outage. The default error handler skips a record after ten attempts.
 *
 * <p>Fix: an error handler that retries transient errors without a limit, and dead-letters the others.
 */
@SpringBootApplication(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
public class DefaultHandlerApplication {
  public static void main(String[] args) {
    var application = new SpringApplication(DefaultHandlerApplication.class);
    application.setDefaultProperties(Map.of("spring.kafka.consumer.auto-offset-reset", "earliest"));
    application.run(args);
  }

  @Bean
  @ConditionalOnProperty(name = "SAFE", havingValue = "1")
  DefaultErrorHandler errorHandler(KafkaTemplate<?, ?> template) {
    var backOff = new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS);
    var handler = new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), backOff);
    handler.defaultFalse();
    handler.addRetryableExceptions(IOException.class);
    return handler;
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void onOrder(String order) throws IOException {
    var call = (HttpURLConnection) URI.create(System.getenv("PAYMENTS_URL")).toURL().openConnection();
    call.setDoOutput(true);
    call.getOutputStream().write(order.getBytes());
    call.getInputStream().close();
  }
}
