package questions.sendroad;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

class UnconfirmedOrders extends RuntimeException {
  final List<String> orders;

  UnconfirmedOrders(Collection<String> orders) {
    this.orders = List.copyOf(orders);
  }
}

@Component
class Orders {
  private final KafkaTemplate<String, String> kafka;

  Orders(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  // #excerpt before
  void sendOneByOne(List<String> orders) throws Exception {
    for (String order : orders) kafka.send("new-orders", order).get();
  }
  // #end

  // #excerpt after
  void send(List<String> orders) {
    var failed = new ConcurrentLinkedQueue<String>();
    for (String order : orders) {
      kafka.send("new-orders", order).whenComplete((sent, error) -> {
        if (error != null) failed.add(order); // After a timeout, it may still be stored.
      });
    }
    kafka.flush();
    if (!failed.isEmpty()) throw new UnconfirmedOrders(failed); // The caller must resend or store them.
  }
  // #end
}

/** Both methods deliver every order, and a rejected record is reported to the caller. */
@Component
class SendRoadCheck implements Check {
  private final Orders orders;
  private final AtomicInteger arrived = new AtomicInteger();

  SendRoadCheck(Orders orders) {
    this.orders = orders;
  }

  @Bean
  static NewTopic newOrders() {
    return new NewTopic("new-orders", 1, (short) 1).configs(Map.of("max.message.bytes", "1000"));
  }

  @KafkaListener(topics = "new-orders", groupId = "order-count")
  void arrive(String order) {
    arrived.incrementAndGet();
  }

  @Override
  public void run() throws Exception {
    orders.sendOneByOne(List.of("1", "2"));
    orders.send(List.of("3", "4", "5"));
    Check.eventually(5, arrived::get);
    List<String> tooLarge = List.of("x".repeat(10_000));
    try {
      orders.send(tooLarge);
      throw new AssertionError("The caller was not told about the rejected order");
    } catch (UnconfirmedOrders unconfirmed) {
      Check.eventually(tooLarge, () -> unconfirmed.orders);
    }
  }
}
