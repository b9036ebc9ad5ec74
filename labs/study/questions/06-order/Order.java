package questions.order;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Pool {
  private ExecutorService pool;
  private Orders orders;

  // #excerpt before
  @KafkaListener(topics = "order-events", groupId = "order-status")
  void apply(ConsumerRecord<String, String> event) {
    pool.submit(() -> orders.apply(event.key(), event.value()));
  }
  // #end
}

@Component
class Orders {
  private final Map<String, List<String>> applied = new ConcurrentHashMap<>();
  private final Outage outage = new Outage();

  void apply(String order, String event) {
    if (order.equals("17") && event.equals("paid")) outage.call();
    applied.computeIfAbsent(order, key -> new CopyOnWriteArrayList<>()).add(event);
  }

  List<String> of(String order) {
    return applied.getOrDefault(order, List.of());
  }
}

@Component
class Status {
  private final Orders orders;

  Status(Orders orders) {
    this.orders = orders;
  }

  // #excerpt after
  @KafkaListener(topics = "order-events", groupId = "order-status", concurrency = "4") // one owner per partition
  void apply(ConsumerRecord<String, String> event) {
    orders.apply(event.key(), event.value());
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end
}

/** The events of each order are applied in the order in which they were sent, although one keeps failing. */
@Component
class OrderCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final Orders orders;

  OrderCheck(KafkaTemplate<String, String> kafka, Orders orders) {
    this.kafka = kafka;
    this.orders = orders;
  }

  @Bean
  static NewTopic orderEvents() {
    return new NewTopic("order-events", 4, (short) 1);
  }

  @Override
  public void run() throws Exception {
    List<String> sent = List.of("placed", "paid", "canceled", "refunded");
    for (String event : sent) {
      for (String order : List.of("17", "18", "19")) kafka.send("order-events", order, event).get();
    }
    for (String order : List.of("17", "18", "19")) Check.eventually(sent, () -> orders.of(order));
  }
}
