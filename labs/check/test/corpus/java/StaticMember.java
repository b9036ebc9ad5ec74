import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Correct: exactly once and in order, as a static group member.
 *
 * <p>Each batch is one PostgreSQL transaction that records the order ids and the payments. The offsets are committed
 * afterward. Any error ends the process, including being fenced by an instance with the same id.
 */
public class StaticMember {
  public static void main(String[] args) throws Exception {
    try (var database = DriverManager.getConnection(System.getenv("JDBC_URL"));
        var markSeen = database.prepareStatement("INSERT INTO inbox (id) VALUES (?) ON CONFLICT DO NOTHING");
        var pay = database.prepareStatement("INSERT INTO payments (order_id) VALUES (?)");
        var consumer = Clients.consumer("billing", Map.of("group.instance.id", System.getenv("POD_NAME")))) {
      database.setAutoCommit(false);
      consumer.subscribe(List.of("orders"));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) {
          continue;
        }
        for (var record : records) {
          var id = Clients.orderId(record.value());
          markSeen.setString(1, id);
          if (markSeen.executeUpdate() == 1) {
            pay.setString(1, id);
            pay.executeUpdate();
          }
        }
        database.commit();
        consumer.commitSync();
      }
    }
  }
}
