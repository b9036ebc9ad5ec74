package shop;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Checkout: stores each new order, and publishes it for the other services. */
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
  }

  public static void main(String[] args) throws IOException {
    Support.serve(SpringApplication.run(Application.class, args).getBean(Application.class)::placeOrder);
  }

  void placeOrder(String body) {
    var order = json.readValue(body, Order.class);
    transaction.executeWithoutResult(status -> {
      database.update("INSERT INTO orders VALUES (?, ?)", order.id(), order.amount());
    });
    kafka.send("orders", order.id(), body).join();
  }
}
