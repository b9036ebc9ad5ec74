package shop;

import java.util.Map;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import tools.jackson.databind.json.JsonMapper;

/** Billing: charges the card for each order, and records the payment. */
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

  @KafkaListener(topics = "orders", groupId = "billing")
  void onOrder(String value) {
    var order = json.readValue(value, Order.class);
    var headers = Map.of("Idempotency-Key", UUID.randomUUID().toString());
    Support.retry(() -> Support.post("/charges", value, headers));
    Support.retry(() ->
        database.update("INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING", order.id(), order.amount()));
  }
}
