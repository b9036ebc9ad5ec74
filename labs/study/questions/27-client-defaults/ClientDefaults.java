package questions.clientdefaults;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/**
 * Both listeners start a payment that does not finish. Only the first has committed its offset meanwhile. The next
 * payment goes through after an outage.
 */
@Component
class ClientDefaultsCheck implements Check {
  private final ExecutorService workers = Executors.newFixedThreadPool(2);
  private final AtomicInteger started = new AtomicInteger();
  private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();
  private final Outage outage = new Outage(Outage.CALLS + 1); // The first listener makes one of the calls.
  private final KafkaTemplate<String, String> kafka;
  private final KafkaAdmin kafkaAdmin;

  ClientDefaultsCheck(KafkaTemplate<String, String> kafka, KafkaAdmin kafkaAdmin) {
    this.kafka = kafka;
    this.kafkaAdmin = kafkaAdmin;
  }

  @Bean
  static NewTopic cardOrders() {
    return new NewTopic("card-orders", 1, (short) 1);
  }

  // #excerpt before
  @KafkaListener(topics = "card-orders", groupId = "commits-early")
  void handOver(String order) {
    workers.execute(() -> pay(order));
  } // Spring commits after the poll's last listener call.
  // #end

  // #excerpt after
  RetryTemplate forever = new RetryTemplate( // Spring 7
      RetryPolicy.builder().backOff(new FixedBackOff(500, UNLIMITED_ATTEMPTS)).build());

  @KafkaListener(topics = "card-orders", groupId = "commits-finished")
  CompletableFuture<Void> commitFinished(String order) {
    return CompletableFuture.runAsync(() -> forever.invoke(() -> pay(order)), workers);
  } // Spring commits even if the future fails.
  // #end

  private void pay(String order) {
    if (order.equals("18")) outage.call();
    started.incrementAndGet();
    mayFinish.join();
  }

  private static long committed(Admin admin, String group) {
    var offsets = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().toCompletionStage();
    return offsets.toCompletableFuture().join().values().stream().mapToLong(at -> at.offset()).sum();
  }

  @Override
  public void run() throws Exception {
    try (Admin admin = Admin.create(kafkaAdmin.getConfigurationProperties())) {
      kafka.send("card-orders", "17").get();
      Check.eventually(2, started::get);
      Check.eventually(1L, () -> committed(admin, "commits-early"));
      Check.eventually(0L, () -> committed(admin, "commits-finished"));
      mayFinish.complete(null);
      Check.eventually(1L, () -> committed(admin, "commits-finished"));
      kafka.send("card-orders", "18").get();
      Check.eventually(2L, () -> committed(admin, "commits-finished"));
      Check.eventually(true, () -> started.get() > 2);
    }
  }
}
