// A plain KafkaConsumer chains one future per order behind the customer's previous one, and never waits for a batch.
// It commits only the completed prefix of each partition, and pauses while too many records are uncommitted.
package shop;

import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Application {
  record Call(long offset, CompletableFuture<Void> result) {}

  public static void main(String[] args) {
    try {
      consume();
    } catch (RuntimeException error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  static void consume() {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "group.id", "loyalty",
        "auto.offset.reset", "earliest", "enable.auto.commit", false,
        "session.timeout.ms", 6000, "heartbeat.interval.ms", 500);
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    var pool = Executors.newFixedThreadPool(48);
    var tails = new HashMap<String, CompletableFuture<Void>>();
    var pending = new HashMap<TopicPartition, ArrayDeque<Call>>();
    var generation = new java.util.concurrent.atomic.AtomicInteger();
    consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
      // The default assignor is eager, so every partition is revoked and read again from its committed offset.
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        generation.incrementAndGet();
        pending.clear();
        tails.clear();
      }

      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    });

    while (true) {
      for (var record : consumer.poll(Duration.ofMillis(100))) {
        int polledIn = generation.get();
        Runnable send = () -> Support.retry(() -> {
          if (generation.get() == polledIn) Support.post("/points", record.value());
        });
        var result = tails.getOrDefault(record.key(), CompletableFuture.completedFuture(null)).thenRunAsync(send, pool);
        tails.put(record.key(), result);
        pending.computeIfAbsent(new TopicPartition(record.topic(), record.partition()), key -> new ArrayDeque<>())
            .add(new Call(record.offset(), result));
      }
      tails.values().removeIf(CompletableFuture::isDone);

      var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
      pending.forEach((partition, calls) -> {
        while (!calls.isEmpty() && calls.peek().result().isDone()) {
          calls.peek().result().join();
          offsets.put(partition, new OffsetAndMetadata(calls.remove().offset() + 1));
        }
        if (calls.size() > 5000) consumer.pause(List.of(partition));
        else consumer.resume(List.of(partition));
      });
      try {
        if (!offsets.isEmpty()) consumer.commitSync(offsets);
      } catch (KafkaException error) {
        System.err.println("The commit failed: " + error);
      }
    }
  }
}
