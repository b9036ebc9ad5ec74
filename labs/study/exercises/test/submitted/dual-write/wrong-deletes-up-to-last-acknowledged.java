// Has a transactional outbox, but the relay deletes all rows up to the last one that Kafka acknowledged.
// Breaks "the order must end up in both" when Kafka rejects one record and accepts a later one.
package shop;

import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

@SpringBootApplication
public class Application {
  record Order(String id, int amount) {}

  record Row(long seq, String id, String body) {}

  private final JsonMapper json = new JsonMapper();
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;
  private final KafkaTemplate<String, String> kafka;

  Application(JdbcTemplate database, TransactionTemplate transaction, KafkaTemplate<String, String> kafka) {
    this.database = database;
    this.transaction = transaction;
    this.kafka = kafka;
    database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, amount INTEGER)");
    database.execute("CREATE TABLE IF NOT EXISTS outbox (seq INTEGER PRIMARY KEY AUTOINCREMENT, id TEXT, body TEXT)");
  }

  public static void main(String[] args) throws IOException {
    var service = SpringApplication.run(Application.class, args).getBean(Application.class);
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(() -> Support.retry(service::relay), 0, 100, TimeUnit.MILLISECONDS);
    Support.serve(service::placeOrder);
  }

  void placeOrder(String body) {
    var order = json.readValue(body, Order.class);
    transaction.executeWithoutResult(status -> {
      database.update("INSERT INTO orders VALUES (?, ?)", order.id(), order.amount());
      database.update("INSERT INTO outbox (id, body) VALUES (?, ?)", order.id(), body);
    });
  }

  void relay() {
    var rows = database.query("SELECT seq, id, body FROM outbox ORDER BY seq LIMIT 500",
        (row, index) -> new Row(row.getLong(1), row.getString(2), row.getString(3)));
    long acknowledged = 0;
    for (var row : rows) {
      try {
        kafka.send("orders", row.id(), row.body()).join();
        acknowledged = row.seq();
      } catch (RuntimeException error) {
        System.err.println("Leaving " + row.id() + " for the next round: " + error);
      }
    }
    if (acknowledged > 0) database.update("DELETE FROM outbox WHERE seq <= ?", acknowledged);
  }
}
