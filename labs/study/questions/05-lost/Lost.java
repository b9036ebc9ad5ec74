package questions.lost;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

@Component
class Mailbox {
  final List<String> receipts = new CopyOnWriteArrayList<>();
  private final Outage outage = new Outage();

  void send(String order) {
    outage.call();
    receipts.add(order);
  }
}

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Before {
  private Mailbox mailbox;

  // #excerpt before
  @KafkaListener(topics = "paid-orders", groupId = "receipts")
  void sendReceipt(String order, Consumer<?, ?> consumer) {
    consumer.commitSync();
    mailbox.send(order);
  }
  // #end
}

@Component
class Receipts {
  private final Mailbox mailbox;

  Receipts(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  // #excerpt after
  @KafkaListener(topics = "paid-orders", groupId = "receipts")
  void sendReceipt(String order) {
    mailbox.send(order);
  } // Spring commits afterward.

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end
}

/** Every order gets its receipt, although the mail server has an outage. */
@Component
class LostCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final Mailbox mailbox;

  LostCheck(KafkaTemplate<String, String> kafka, Mailbox mailbox) {
    this.kafka = kafka;
    this.mailbox = mailbox;
  }

  @Bean
  static NewTopic paidOrders() {
    return new NewTopic("paid-orders", 1, (short) 1);
  }

  @Override
  public void run() throws Exception {
    for (String order : List.of("17", "18")) kafka.send("paid-orders", order).get();
    Check.eventually(List.of("17", "18"), () -> mailbox.receipts);
  }
}
