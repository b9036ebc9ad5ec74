package questions.keepsfailing;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** The order store, which rejects one event until the fault is repaired. */
@Component
class Orders {
  final List<String> applied = new CopyOnWriteArrayList<>();
  volatile String failing = "17 paid";

  void apply(String event) {
    if (event.equals(failing)) throw new IllegalStateException(event + " cannot be applied");
    applied.add(event);
  }
}

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Later {
  private Orders orders;

  // #excerpt before
  @RetryableTopic(attempts = "3") // then the dead-letter topic
  @KafkaListener(topics = "order-updates", groupId = "order-updater")
  void apply(ConsumerRecord<String, String> event) {
    orders.apply(event.value());
  }
  // #end
}

@Component
class Updater {
  private final Orders orders;
  private final Parked parked;

  Updater(Orders orders, Parked parked) {
    this.orders = orders;
    this.parked = parked;
  }

  // #excerpt after
  @KafkaListener(topics = "order-updates", groupId = "order-updater")
  void apply(ConsumerRecord<String, String> event) {
    try {
      if (parked.has(event.key())) parked.add(event);
      else orders.apply(event.value());
    } catch (RuntimeException failing) {
      parked.add(event);
    }
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end

  /** Retries the oldest parked event of each key. Run it on a schedule. */
  void tryAgain() {
    for (Parked.Row row : parked.oldest()) {
      try {
        orders.apply(row.event());
        parked.remove(row);
      } catch (RuntimeException failing) {
        // The event stays parked, and so does its key.
      }
    }
  }
}

@Component
class Parked {
  record Row(String orderId, long place, String event) {}

  private final JdbcTemplate database;

  Parked(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE parked (place BIGINT, orderId VARCHAR, event VARCHAR, PRIMARY KEY (orderId, place))");
  }

  boolean has(String orderId) {
    return count("WHERE orderId = ?", orderId) > 0;
  }

  void add(ConsumerRecord<String, String> event) {
    database.update("INSERT INTO parked VALUES (?, ?, ?) ON CONFLICT DO NOTHING", event.offset(), event.key(), event.value());
  }

  List<Row> oldest() {
    String first = "SELECT * FROM parked p WHERE place = (SELECT min(place) FROM parked WHERE orderId = p.orderId)";
    return database.query(first, (row, at) -> new Row(row.getString(2), row.getLong(1), row.getString(3)));
  }

  void remove(Row row) {
    database.update("DELETE FROM parked WHERE orderId = ? AND place = ?", row.orderId(), row.place());
  }

  int count(String where, Object... given) {
    return database.queryForObject("SELECT count(*) FROM parked " + where, Integer.class, given);
  }
}

/**
 * While order 17 is blocked, order 18 proceeds. After the repair, the events of order 17 are applied in order. The table
 * of parked events has an outage at first.
 */
@Component
class KeepsFailingCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final Orders orders;
  private final Parked parked;
  private final Updater updater;

  KeepsFailingCheck(KafkaTemplate<String, String> kafka, Orders orders, Parked parked, Updater updater) {
    this.kafka = kafka;
    this.orders = orders;
    this.parked = parked;
    this.updater = updater;
  }

  @Bean
  static NewTopic orderUpdates() {
    return new NewTopic("order-updates", 1, (short) 1);
  }

  @Bean
  static JdbcTemplate failingDatabase(DataSource source) {
    return Outage.ofUpdates(source, "INSERT INTO parked");
  }

  @Override
  public void run() throws Exception {
    kafka.send("order-updates", "17", "17 paid").get();
    kafka.send("order-updates", "18", "18 paid").get();
    kafka.send("order-updates", "17", "17 canceled").get();
    Check.eventually(2, () -> parked.count(""));
    Check.eventually(List.of("18 paid"), () -> orders.applied);
    updater.tryAgain();
    Check.eventually(2, () -> parked.count(""));
    orders.failing = "none";
    updater.tryAgain();
    updater.tryAgain();
    Check.eventually(List.of("18 paid", "17 paid", "17 canceled"), () -> orders.applied);
    Check.eventually(0, () -> parked.count(""));
    // Two partitions have the same offsets.
    parked.add(new ConsumerRecord<>("order-updates", 0, 7, "19", "19 paid"));
    parked.add(new ConsumerRecord<>("order-updates", 1, 7, "20", "20 paid"));
    Check.eventually(2, () -> parked.oldest().size());
  }
}
