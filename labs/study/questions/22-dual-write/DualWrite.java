package questions.dualwrite;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.support.SendResult;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import questions.Check;
import questions.Outage;

record DualWrite(JdbcTemplate database, KafkaTemplate<String, String> kafka) {
  // #excerpt before
  void place(String order) {
    database.update("INSERT INTO placed_orders VALUES (?)", order);
    kafka.send("placed-orders", order, "placed").join();
  }
  // #end
}

@Component
class Outbox {
  private final JdbcTemplate database;

  Outbox(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE placed_orders (id VARCHAR PRIMARY KEY)");
    database.execute("CREATE TABLE order_outbox (id BIGSERIAL PRIMARY KEY, order_id VARCHAR, event VARCHAR)");
  }

  // #excerpt after
  @Transactional
  public void place(String order) {
    database.update("INSERT INTO placed_orders VALUES (?)", order);
    database.update("INSERT INTO order_outbox (order_id, event) VALUES (?, 'placed')", order);
  }

  public void relay(KafkaTemplate<String, String> kafka) { // on a schedule, in one instance
    for (var row : database.queryForList("SELECT * FROM order_outbox ORDER BY id LIMIT 100")) {
      var event = new ProducerRecord<>("placed-orders", (String) row.get("order_id"), (String) row.get("event"));
      event.headers().add("event-id", row.get("id").toString().getBytes());
      kafka.send(event).join();
      database.update("DELETE FROM order_outbox WHERE id = ?", row.get("id"));
    }
  }
  // #end
}

/** Both orders are stored and both first sends fail. Only the event in the outbox is published, after an outage. */
@Component
class DualWriteCheck implements Check {
  private final List<String> published = new CopyOnWriteArrayList<>();
  private final KafkaTemplate<String, String> kafka;
  private final JdbcTemplate database;
  private final Outbox outbox;

  DualWriteCheck(KafkaTemplate<String, String> kafka, JdbcTemplate database, Outbox outbox) {
    this.kafka = kafka;
    this.database = database;
    this.outbox = outbox;
  }

  @Bean
  static NewTopic placedOrders() {
    return new NewTopic("placed-orders", 1, (short) 1);
  }

  @KafkaListener(topics = "placed-orders", groupId = "placed-orders")
  void receive(ConsumerRecord<String, String> event) {
    published.add(event.key());
  }

  private static class Crash extends RuntimeException {}

  private static void expectCrash(Runnable work) {
    try {
      work.run();
    } catch (Crash expected) {
      return;
    }
    throw new IllegalStateException("expected a crash");
  }

  @Override
  public void run() throws Exception {
    var crashing = new KafkaTemplate<String, String>(kafka.getProducerFactory()) {
      @Override
      public CompletableFuture<SendResult<String, String>> send(String topic, String key, String value) {
        throw new Crash();
      }

      @Override
      public CompletableFuture<SendResult<String, String>> send(ProducerRecord<String, String> record) {
        throw new Crash();
      }
    };
    expectCrash(() -> new DualWrite(database, crashing).place("17"));
    outbox.place("18");
    expectCrash(() -> outbox.relay(crashing));
    var failing = Outage.ofSends(kafka.getProducerFactory(), "placed-orders", "placed");
    for (int attempts = 0; attempts < Outage.CALLS; attempts++) {
      try {
        outbox.relay(failing);
      } catch (CompletionException down) {
        // The scheduler runs the relay again.
      }
    }
    outbox.relay(kafka);
    Check.eventually(List.of("17", "18"), () -> database.queryForList("SELECT id FROM placed_orders ORDER BY id", String.class));
    Check.eventually(List.of("18"), () -> published);
    Check.eventually(0, () -> database.queryForObject("SELECT count(*) FROM order_outbox", Integer.class));
  }
}
