package questions.consumeonce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import javax.sql.DataSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Before {
  private StringRedisTemplate redis;
  private JdbcTemplate database;

  // #excerpt before
  @KafkaListener(topics = "orders", groupId = "payments")
  void pay(ConsumerRecord<String, String> order) {
    String eventId = new String(order.headers().lastHeader("event-id").value(), UTF_8);
    if (redis.hasKey("id:" + eventId)) return;
    redis.opsForValue().set("id:" + eventId, "seen");
    database.update("INSERT INTO payments VALUES (?, ?)", order.key(), order.value());
  }
  // #end
}

@Component
class Payments {
  private final JdbcTemplate database;

  Payments(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE processed (id VARCHAR PRIMARY KEY)");
    database.execute("CREATE TABLE payments (id VARCHAR, cents VARCHAR)");
  }

  // #excerpt after
  @Transactional
  @KafkaListener(topics = "orders", groupId = "payments")
  public void pay(ConsumerRecord<String, String> order) {
    String eventId = new String(order.headers().lastHeader("event-id").value(), UTF_8);
    int isNew = database.update("INSERT INTO processed VALUES (?) ON CONFLICT DO NOTHING", eventId);
    if (isNew == 0) return;
    database.update("INSERT INTO payments VALUES (?, ?)", order.key(), order.value());
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end
}

/** A duplicated event is paid once, and so is the event after it. An outage rolls back the id with the payment. */
@Component
class ConsumeOnceCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final JdbcTemplate database;

  ConsumeOnceCheck(KafkaTemplate<String, String> kafka, JdbcTemplate database) {
    this.kafka = kafka;
    this.database = database;
  }

  @Bean
  static NewTopic orders() {
    return new NewTopic("orders", 1, (short) 1);
  }

  @Bean
  static JdbcTemplate failingDatabase(DataSource source) {
    return Outage.ofUpdates(source, "INSERT INTO payments");
  }

  @Override
  public void run() throws Exception {
    for (String id : new String[] {"16", "17", "17", "18"}) {
      ProducerRecord<String, String> order = new ProducerRecord<>("orders", id, "2500");
      order.headers().add("event-id", (id + ":placed").getBytes(UTF_8));
      kafka.send(order).get();
    }
    Check.eventually(1, () -> count("18"));
    Check.eventually(1, () -> count("17"));
    Check.eventually(1, () -> count("16"));
  }

  private int count(String id) {
    return database.queryForObject("SELECT count(*) FROM payments WHERE id = ?", Integer.class, id);
  }
}
