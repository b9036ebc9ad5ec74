package questions.delayedmessages;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.ListenerContainerPauseService;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** The key of a timeout is the order id, and its value is the due time in milliseconds since the epoch. */
abstract class Timeouts {
  JdbcTemplate database;

  long millisUntilDue(ConsumerRecord<String, String> timeout) {
    return Long.parseLong(timeout.value()) - System.currentTimeMillis();
  }

  void cancelIfUnpaid(String order) {
    database.update(
        "UPDATE timed_orders SET status = 'canceled', canceled_at = ? WHERE id = ? AND status = 'unpaid'",
        System.currentTimeMillis(),
        order);
  }
}

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Sleeping extends Timeouts {
  // #excerpt before
  @KafkaListener(id = "timeouts", topics = "timeouts")
  void onTimeout(ConsumerRecord<String, String> timeout) throws InterruptedException {
    Thread.sleep(Math.max(0, millisUntilDue(timeout)));
    cancelIfUnpaid(timeout.key());
  }
  // #end
}

@Component
class Pausing extends Timeouts {
  final AtomicInteger deliveries = new AtomicInteger();
  private final KafkaListenerEndpointRegistry listeners;
  private final ListenerContainerPauseService pauser;

  Pausing(JdbcTemplate database, KafkaListenerEndpointRegistry listeners) {
    this.database = database;
    this.listeners = listeners;
    this.pauser = new ListenerContainerPauseService(listeners, new SimpleAsyncTaskScheduler());
    database.execute("CREATE TABLE timed_orders (id VARCHAR PRIMARY KEY, status VARCHAR, canceled_at BIGINT)");
  }

  @Override
  long millisUntilDue(ConsumerRecord<String, String> timeout) {
    deliveries.incrementAndGet();
    return super.millisUntilDue(timeout);
  }

  // #excerpt after
  @KafkaListener(id = "timeouts", topics = "timeouts", ackMode = "MANUAL") // Spring Kafka 4.1
  void onTimeout(ConsumerRecord<String, String> timeout, Acknowledgment ack) {
    long millis = millisUntilDue(timeout);
    if (millis > 0) {
      var partition = new TopicPartition(timeout.topic(), timeout.partition());
      pauser.pausePartition(listeners.getListenerContainer("timeouts"), partition, Duration.ofMillis(millis));
      ack.nack(Duration.ZERO); // seek back
      return;
    }
    cancelIfUnpaid(timeout.key());
    ack.acknowledge();
  }

  @Bean // The default eventually skips.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end
}

/** The unpaid order is canceled, but not early. The paid one is kept, and the waiting consumer does not spin. */
@Component
class DelayedMessagesCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final JdbcTemplate database;
  private final Pausing listener;

  DelayedMessagesCheck(KafkaTemplate<String, String> kafka, JdbcTemplate database, Pausing listener) {
    this.kafka = kafka;
    this.database = database;
    this.listener = listener;
  }

  @Bean
  static NewTopic timeouts() {
    return new NewTopic("timeouts", 1, (short) 1);
  }

  private List<String> statuses() {
    return database.queryForList("SELECT status FROM timed_orders ORDER BY id", String.class);
  }

  @Bean
  static JdbcTemplate failingDatabase(DataSource source) {
    return Outage.ofUpdates(source, "UPDATE timed_orders");
  }

  @Override
  public void run() throws Exception {
    database.update("INSERT INTO timed_orders (id, status) VALUES ('16', 'unpaid'), ('17', 'paid'), ('18', 'unpaid')");
    // An overdue timeout shows that the listener has joined its group. Its cancellation outlasts an outage.
    kafka.send("timeouts", "16", "0").get();
    Check.eventually(List.of("canceled", "paid", "unpaid"), this::statuses);
    listener.deliveries.set(0);
    long dueAt = System.currentTimeMillis() + 2_000;
    for (String order : List.of("17", "18")) kafka.send("timeouts", order, Long.toString(dueAt)).get();
    Check.eventually(List.of("canceled", "paid", "canceled"), this::statuses);
    long canceledAt = database.queryForObject("SELECT canceled_at FROM timed_orders WHERE id = '18'", Long.class);
    Check.eventually(true, () -> canceledAt >= dueAt && listener.deliveries.get() < 10);
  }
}
