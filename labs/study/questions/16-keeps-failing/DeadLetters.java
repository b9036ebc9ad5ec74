package questions.keepsfailing.deadletters;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.support.ExponentialBackOffWithMaxRetries;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** Only the bad messages reach the dead-letter topic, although it and the database each have an outage. */
@Component
class DeadLettersCheck implements Check {
  // #excerpt handler
  @Bean
  static DefaultErrorHandler errorHandler(KafkaTemplate<String, String> kafka) {
    var backOff = new ExponentialBackOffWithMaxRetries(3);
    backOff.setInitialInterval(200);
    var handler = new DefaultErrorHandler(new DeadLetterPublishingRecoverer(kafka), backOff); // to TOPIC-dlt
    handler.addNotRetryableExceptions(IllegalArgumentException.class);
    handler.setBackOffFunction((record, error) -> // Wait out a database outage.
        error instanceof DataAccessResourceFailureException ? new FixedBackOff(500, UNLIMITED_ATTEMPTS) : backOff);
    return handler;
  }
  // #end

  private final KafkaTemplate<String, String> kafka;
  private final Outage database = new Outage();
  private final Map<String, Integer> attempts = new ConcurrentHashMap<>();
  private final List<String> stored = new CopyOnWriteArrayList<>();
  private final List<String> deadLetters = new CopyOnWriteArrayList<>();

  DeadLettersCheck(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @Bean
  static NewTopic invoices() {
    return new NewTopic("invoices", 1, (short) 1);
  }

  @Bean
  static NewTopic deadInvoices() {
    return new NewTopic("invoices-dlt", 1, (short) 1);
  }

  @KafkaListener(topics = "invoices", groupId = "invoices")
  void store(String invoice) {
    attempts.merge(invoice, 1, Integer::sum);
    if (invoice.startsWith("invalid")) throw new IllegalArgumentException(invoice);
    if (invoice.equals("failing")) throw new IllegalStateException(invoice);
    database.call();
    stored.add(invoice);
  }

  @KafkaListener(topics = "invoices-dlt", groupId = "dead-invoices")
  void deadLetter(String invoice) {
    deadLetters.add(invoice);
  }

  @Bean
  static KafkaTemplate<String, String> failingKafka(ProducerFactory<String, String> producers) {
    return Outage.ofSends(producers, "invoices-dlt", "invalid 2");
  }

  @Override
  public void run() throws Exception {
    for (String invoice : List.of("invalid 1", "invalid 2", "failing", "17", "18")) kafka.send("invoices", invoice).get();
    Check.eventually(List.of("17", "18"), () -> stored);
    Check.eventually(List.of("invalid 1", "invalid 2", "failing"), () -> deadLetters);
    Check.eventually(List.of(1, 4), () -> List.of(attempts.get("invalid 1"), attempts.get("failing")));
  }
}
