package questions.offsets.manualack;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.support.Acknowledgment;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** After an outage, one poll returns all three orders. Each is committed before the next is shipped. */
@Component
class ManualAckCheck implements Check {
  private static final TopicPartition ORDERS = new TopicPartition("packed-orders", 0);
  private final KafkaTemplate<String, String> kafka;
  private final Consumer<String, String> observer;
  private final Outage outage = new Outage();
  private final List<String> shipped = new CopyOnWriteArrayList<>();

  ManualAckCheck(KafkaTemplate<String, String> kafka, ConsumerFactory<String, String> consumers) {
    this.kafka = kafka;
    observer = consumers.createConsumer("shipping", "observer");
  }

  // #excerpt manual
  // Before Spring Kafka 4.1, set spring.kafka.listener.ack-mode=manual_immediate instead.
  @KafkaListener(topics = "packed-orders", groupId = "shipping", ackMode = "MANUAL_IMMEDIATE")
  void onOrder(String order, Acknowledgment ack) {
    ship(order); // Let exceptions reach the error handler.
    ack.acknowledge();
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end

  private void ship(String order) {
    outage.call();
    var committed = observer.committed(Set.of(ORDERS)).get(ORDERS);
    shipped.add(order + " at " + (committed == null ? 0 : committed.offset()));
  }

  @Bean
  static NewTopic packedOrders() {
    return new NewTopic(ORDERS.topic(), 1, (short) 1);
  }

  @Override
  public void run() throws Exception {
    for (String order : List.of("17", "18", "19")) kafka.send(ORDERS.topic(), order).get();
    Check.eventually(List.of("17 at 0", "18 at 1", "19 at 2"), () -> shipped);
  }
}
