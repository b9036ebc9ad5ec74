package questions.consumeonce;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import questions.Check;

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
  // #end
}

/** A duplicated event is paid once, and so is the event after it. */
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

  @Override
  public void run() throws Exception {
    for (String id : new String[] {"17", "17", "18"}) {
      ProducerRecord<String, String> order = new ProducerRecord<>("orders", id, "2500");
      order.headers().add("event-id", (id + ":placed").getBytes(UTF_8));
      kafka.send(order).get();
    }
    Check.eventually(1, () -> count("18"));
    Check.eventually(1, () -> count("17"));
  }

  private int count(String id) {
    return database.queryForObject("SELECT count(*) FROM payments WHERE id = ?", Integer.class, id);
  }
}
