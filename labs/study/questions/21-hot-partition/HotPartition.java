package questions.hotpartition;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.support.SendResult;
import org.springframework.stereotype.Component;
import questions.Check;

/** Both keys spread one merchant over several partitions. Only the compound key keeps an order in one of them. */
@Component
class HotPartitionCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final AtomicLong sent = new AtomicLong();

  HotPartitionCheck(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @Bean
  static NewTopic merchantOrders() {
    return new NewTopic("merchant-orders", 3, (short) 1);
  }

  private CompletableFuture<SendResult<String, String>> sendSalted(String merchant, String event) {
    // #excerpt before
    String key = merchant + "#" + sent.getAndIncrement() % 8; // for a hot merchant
    return kafka.send("merchant-orders", key, event);
    // #end
  }

  private CompletableFuture<SendResult<String, String>> sendCompound(String merchant, String order, String event) {
    // #excerpt after
    String key = merchant + ":" + order;
    return kafka.send("merchant-orders", key, event);
    // #end
  }

  @Override
  public void run() throws Exception {
    Set<Integer> salted = new HashSet<>();
    Set<Integer> oneOrder = new HashSet<>();
    Set<Integer> manyOrders = new HashSet<>();
    for (int at = 0; at < 8; at++) {
      salted.add(sendSalted("acme", "event " + at).get().getRecordMetadata().partition());
      oneOrder.add(sendCompound("acme", "17", "event " + at).get().getRecordMetadata().partition());
      manyOrders.add(sendCompound("acme", "order-" + at, "paid").get().getRecordMetadata().partition());
    }
    Check.eventually(true, () -> salted.size() > 1 && manyOrders.size() > 1);
    Check.eventually(1, oneOrder::size);
  }
}
