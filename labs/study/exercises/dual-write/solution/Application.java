package shop;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Checkout: stores each new order, and publishes it for the other services through an outbox. */
@EnableScheduling
@SpringBootApplication
public class Application {
  record Order(String id, int amount) {}

  private final JsonMapper json = new JsonMapper();
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;
  private final KafkaTemplate<String, String> kafka;

  Application(JdbcTemplate database, TransactionTemplate transaction, KafkaTemplate<String, String> kafka) {
    this.database = database;
    this.transaction = transaction;
    this.kafka = kafka;
    database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)");
    database.execute("CREATE TABLE IF NOT EXISTS outbox (position INTEGER PRIMARY KEY, key TEXT, value TEXT)");
  }

  public static void main(String[] args) throws IOException {
    Support.serve(SpringApplication.run(Application.class, args).getBean(Application.class)::placeOrder);
  }

  void placeOrder(String body) {
    var order = json.readValue(body, Order.class);
    // One transaction stores the order and its event, so both exist or neither does.
    transaction.executeWithoutResult(status -> {
      database.update("INSERT INTO orders VALUES (?, ?)", order.id(), order.amount());
      database.update("INSERT INTO outbox (key, value) VALUES (?, ?)", order.id(), body);
    });
  }

  // An event is deleted only after Kafka has acknowledged it. After an error, the next run starts with the same event.
  @Scheduled(fixedDelay = 100)
  void relay() {
    for (var event : database.queryForList("SELECT * FROM outbox ORDER BY position LIMIT 100")) {
      kafka.send("orders", (String) event.get("key"), (String) event.get("value")).join();
      database.update("DELETE FROM outbox WHERE position = ?", event.get("position"));
    }
  }
}
