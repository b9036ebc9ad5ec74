package inbox;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.FixedBackOff;

/**
 * Correct: exactly once and in order.
 *
 * <p>The listener records the order id and the payment in one database transaction, and the container commits the offset
 * afterward. The error handler retries without a limit. The default handler would skip a record after ten attempts.
 */
@SpringBootApplication
public class InboxApplication {
  public static void main(String[] args) {
    var application = new SpringApplication(InboxApplication.class);
    application.setDefaultProperties(Map.of("spring.kafka.consumer.auto-offset-reset", "earliest"));
    application.run(args);
  }

  @Bean
  DefaultErrorHandler errorHandler() {
    return new DefaultErrorHandler(new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  @Component
  public static class Billing {
    private final JdbcTemplate database;

    Billing(JdbcTemplate database) {
      this.database = database;
    }

    @Transactional
    @KafkaListener(topics = "orders", groupId = "billing")
    public void onOrder(String order) {
      var id = JsonParserFactory.getJsonParser().parseMap(order).get("id");
      if (database.update("INSERT INTO inbox (id) VALUES (?) ON CONFLICT DO NOTHING", id) == 1) {
        database.update("INSERT INTO payments (order_id) VALUES (?)", id);
      }
    }
  }
}
