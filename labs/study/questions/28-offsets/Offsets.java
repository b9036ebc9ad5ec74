package questions.offsets;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

// #excerpt spring
@Component
class Receipts {
  private final KafkaTemplate<String, String> kafka;

  Receipts(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @KafkaListener(topics = "delivered-orders", groupId = "delivery-receipts")
  void onOrder(String order) {
    kafka.send("order-receipts", order, "receipt for " + order).join();
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
}
// #end

/** Both loops fail at the second order of a batch. Only the first has committed past it. No receipt is lost. */
@Component
class OffsetsCheck implements Check {
  private static final TopicPartition ORDERS = new TopicPartition("delivered-orders", 0);
  private final Duration timeout = Duration.ofMillis(200);
  private final Queue<String> receipts = new ConcurrentLinkedQueue<>();
  private final KafkaTemplate<String, String> kafka;
  private final ConsumerFactory<String, String> consumers;

  OffsetsCheck(KafkaTemplate<String, String> kafka, ConsumerFactory<String, String> consumers) {
    this.kafka = kafka;
    this.consumers = consumers;
  }

  @Bean
  static NewTopic deliveredOrders() {
    return new NewTopic(ORDERS.topic(), 1, (short) 1);
  }

  @Bean
  static NewTopic orderReceipts() {
    return new NewTopic("order-receipts", 1, (short) 1);
  }

  @KafkaListener(topics = "order-receipts", groupId = "receipt-count")
  void onReceipt(String receipt) {
    receipts.add(receipt);
  }

  private void commitPosition(Consumer<String, String> consumer) {
    // #excerpt before
    for (var order : consumer.poll(timeout)) {
      pay(order);
      consumer.commitSync(); // commits the whole batch
    }
    // #end
  }

  private void commitEach(Consumer<String, String> consumer) {
    // #excerpt after
    for (var order : consumer.poll(timeout)) {
      pay(order); // If this throws, exit or seek back. Another poll would skip the rest.
      var partition = new TopicPartition(order.topic(), order.partition());
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(order.offset() + 1)));
    }
    // #end
  }

  // #excerpt replay
  void rewind(Consumer<String, String> consumer, TopicPartition partition, Instant time) {
    consumer.assign(List.of(partition));
    var first = consumer.offsetsForTimes(Map.of(partition, time.toEpochMilli())).get(partition);
    if (first == null) consumer.seekToEnd(List.of(partition));
    else consumer.seek(partition, first.offset());
  }
  // #end

  private static class Crash extends RuntimeException {}

  private void pay(ConsumerRecord<String, String> order) {
    if (order.value().equals("18")) throw new Crash();
  }

  private Consumer<String, String> consumerOf(String group) {
    var settings = new java.util.Properties();
    settings.setProperty("enable.auto.commit", "false");
    return consumers.createConsumer(group, null, null, settings);
  }

  private long committedAfterCrash(String group, java.util.function.Consumer<Consumer<String, String>> loop) {
    try (var consumer = consumerOf(group)) {
      consumer.assign(List.of(ORDERS));
      try {
        for (int polls = 0; polls < 100; polls++) loop.accept(consumer);
      } catch (Crash crash) {
        return consumer.committed(Set.of(ORDERS)).get(ORDERS).offset();
      }
      throw new IllegalStateException("order 18 did not arrive");
    }
  }

  @Bean
  static KafkaTemplate<String, String> failingKafka(ProducerFactory<String, String> producers) {
    return Outage.ofSends(producers, "order-receipts", "receipt for 17");
  }

  @Override
  public void run() throws Exception {
    Instant now = Instant.now();
    kafka.send(ORDERS.topic(), 0, now.minusSeconds(60).toEpochMilli(), "17", "17").get();
    kafka.send(ORDERS.topic(), 0, now.toEpochMilli(), "18", "18").get();
    Check.eventually(List.of("receipt for 17", "receipt for 18"), () -> new ArrayList<>(receipts));
    Check.eventually(2L, () -> committedAfterCrash("commits-position", this::commitPosition));
    Check.eventually(1L, () -> committedAfterCrash("commits-each", this::commitEach));
    try (var consumer = consumerOf("replay")) {
      rewind(consumer, ORDERS, now.minusSeconds(30));
      Check.eventually(1L, () -> consumer.position(ORDERS));
      rewind(consumer, ORDERS, now.plusSeconds(30));
      Check.eventually(2L, () -> consumer.position(ORDERS));
    }
  }
}
