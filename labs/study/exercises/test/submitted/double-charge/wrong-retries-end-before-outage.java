// Uses the order's id as the idempotency key, and leaves retries to an error handler with 25 seconds of backoff.
// Breaks "charge and record each order" when an order's calls fail for 30 seconds: the record is logged and skipped.
package shop;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.support.ExponentialBackOffWithMaxRetries;
import tools.jackson.databind.json.JsonMapper;

@SpringBootApplication
public class Application {
  record Order(String id, int amount) {}

  private final JsonMapper json = new JsonMapper();
  private final JdbcTemplate database;

  Application(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)");
  }

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @Bean
  static DefaultErrorHandler errorHandler() {
    var backOff = new ExponentialBackOffWithMaxRetries(5);
    backOff.setInitialInterval(1000);
    backOff.setMultiplier(2);
    backOff.setMaxInterval(10_000);
    return new DefaultErrorHandler(backOff);
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void onOrder(String value) {
    var order = json.readValue(value, Order.class);
    Support.post("/charges", value, Map.of("Idempotency-Key", order.id()));
    database.update("INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING", order.id(), order.amount());
  }
}
