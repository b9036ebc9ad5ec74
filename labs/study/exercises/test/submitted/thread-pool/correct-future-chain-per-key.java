// Has its own poll loop and one chain of futures per key, which outlives polls and rebalances.
// Commits only the offsets before the oldest unfinished event, and pauses the partition when too many are pending.
package shop;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.core.ConsumerFactory;

@SpringBootApplication
public class Application {
  record Call(long offset, CompletableFuture<Void> result) {}

  private static final TopicPartition PARTITION = new TopicPartition("order-events", 0);

  @SuppressWarnings("unchecked")
  public static void main(String[] args) {
    var application = new SpringApplication(Application.class);
    application.setDefaultProperties(Map.of(
        "spring.kafka.consumer.group-id", "tracking",
        "spring.kafka.consumer.enable-auto-commit", "false",
        "spring.kafka.consumer.properties.session.timeout.ms", "6000"));
    ConsumerFactory<String, String> factory = application.run(args).getBean(ConsumerFactory.class);
    try (var consumer = factory.createConsumer()) {
      consume(consumer);
    } catch (RuntimeException error) {
      error.printStackTrace();
      System.exit(1);
    }
  }

  private static void consume(Consumer<String, String> consumer) {
    var pool = Executors.newFixedThreadPool(16);
    var tails = new HashMap<String, CompletableFuture<Void>>();
    var pending = new ArrayDeque<Call>();
    consumer.subscribe(List.of(PARTITION.topic()), new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        pending.clear();
      }

      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    });
    while (true) {
      for (var record : consumer.poll(Duration.ofMillis(100))) {
        var result = tails.getOrDefault(record.key(), CompletableFuture.completedFuture(null))
            .thenRunAsync(() -> Support.retry(() -> Support.post("/events", record.value())), pool);
        tails.put(record.key(), result);
        pending.add(new Call(record.offset(), result));
      }
      tails.values().removeIf(CompletableFuture::isDone);
      Call last = null;
      while (pending.size() > 1 && pending.peek().result().isDone()) last = pending.remove();
      // The newest call stays pending until its offset has been committed, so a failed commit is repeated.
      boolean drained = pending.size() == 1 && pending.peek().result().isDone();
      if (drained) last = pending.peek();
      try {
        if (last != null) consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(last.offset() + 1)));
        if (drained) pending.clear();
      } catch (KafkaException error) {
        System.err.println("The commit failed: " + error);
      }
      if (pending.size() > 20_000) consumer.pause(consumer.assignment());
      else consumer.resume(consumer.assignment());
    }
  }
}
