// Runs orders in parallel, and reports a failed record with BatchListenerFailedException for unlimited retries.
// Breaks "every event must arrive" when two orders fail in one batch: it reports the last failure, not the lowest
// offset, so the error handler commits past the other.
package shop;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.BatchListenerFailedException;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication
public class Application {
  private final ExecutorService pool = Executors.newFixedThreadPool(8);

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @Bean
  static DefaultErrorHandler errorHandler() {
    return new DefaultErrorHandler(new FixedBackOff(300, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  @KafkaListener(topics = "order-events", groupId = "tracking", batch = "true", properties = "max.poll.records=50")
  void onEvents(List<ConsumerRecord<String, String>> records) {
    var failure = new AtomicReference<BatchListenerFailedException>();
    var chains = new LinkedHashMap<String, CompletableFuture<Void>>();
    for (var record : records) {
      var previous = chains.getOrDefault(record.key(), CompletableFuture.completedFuture(null));
      chains.put(record.key(), previous.thenRunAsync(() -> {
        try {
          Support.post("/events", record.value());
        } catch (RuntimeException error) {
          failure.set(new BatchListenerFailedException("The call failed", error, record));
          throw error;
        }
      }, pool));
    }
    chains.values().forEach(chain -> chain.exceptionally(error -> null).join());
    if (failure.get() != null) throw failure.get();
  }
}
