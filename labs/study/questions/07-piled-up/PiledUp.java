package questions.piledup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class RoundRobin {
  private KafkaTemplate<String, String> kafka;
  private int turn = 0;

  // #excerpt before
  @KafkaListener(topics = "late-orders", groupId = "fulfillment")
  void forward(ConsumerRecord<String, String> order) {
    kafka.send("late-orders-drain", turn++ % 10, order.key(), order.value());
  }
  // #end
}

@Component
class Dispatcher {
  private final KafkaTemplate<String, String> kafka;

  Dispatcher(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  // #excerpt after
  @KafkaListener(topics = "late-orders", groupId = "fulfillment", batch = "true")
  void forward(List<ConsumerRecord<String, String>> orders) {
    // Copies carry the key and original offset.
    var sent = orders.stream().map(order -> kafka.send(copyOf(order))).toList();
    sent.forEach(CompletableFuture::join);
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end

  private static ProducerRecord<String, String> copyOf(ConsumerRecord<String, String> order) {
    var copy = new ProducerRecord<>("late-orders-drain", order.key(), order.value());
    copy.headers().add("origin", (order.partition() + ":" + order.offset()).getBytes(UTF_8));
    return copy;
  }
}

/** Reads the temporary topic, and fails if a key appears in two partitions. */
@Component
class WideReader {
  final Map<String, Integer> partitions = new ConcurrentHashMap<>();
  final Map<String, String> origins = new ConcurrentHashMap<>();

  @KafkaListener(topics = "late-orders-drain", groupId = "drain")
  void order(ConsumerRecord<String, String> order) {
    Integer before = partitions.put(order.key(), order.partition());
    if (before != null && before != order.partition()) throw new IllegalStateException(order.key() + " is in two partitions");
    origins.put(order.value(), new String(order.headers().lastHeader("origin").value(), UTF_8));
  }
}

/** One customer's orders stay in one partition, and carry their origin. An order whose send keeps failing arrives too. */
@Component
class PiledUpCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final WideReader reader;

  PiledUpCheck(KafkaTemplate<String, String> kafka, WideReader reader) {
    this.kafka = kafka;
    this.reader = reader;
  }

  @Bean
  static NewTopic lateOrders() {
    return new NewTopic("late-orders", 1, (short) 1);
  }

  @Bean
  static NewTopic lateOrdersDrain() {
    return new NewTopic("late-orders-drain", 10, (short) 1);
  }

  @Bean
  static KafkaTemplate<String, String> failingKafka(ProducerFactory<String, String> producers) {
    return Outage.ofSends(producers, "late-orders-drain", "order 11");
  }

  @Override
  public void run() throws Exception {
    for (int order = 0; order < 12; order++) kafka.send("late-orders", "customer " + order % 4, "order " + order).get();
    Check.eventually("0:11", () -> reader.origins.get("order 11"));
    Check.eventually(12, () -> reader.origins.size());
    Check.eventually(4, () -> reader.partitions.size());
  }
}
