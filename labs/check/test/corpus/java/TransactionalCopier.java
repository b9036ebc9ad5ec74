import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Correct: exactly once per input offset, and in order.
 *
 * <p>The output and the offsets are committed in one transaction. The group metadata fences a zombie (KIP-447). Any
 * error ends the process, so the next instance resumes at the last committed transaction.
 */
public class TransactionalCopier {
  public static void main(String[] args) {
    try (var producer = Clients.transactionalProducer("invoicing-");
        var consumer = Clients.consumer("invoicing", Map.of("isolation.level", "read_committed"))) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) {
          continue;
        }
        producer.beginTransaction();
        records.forEach(order -> producer.send(new ProducerRecord<>("invoices", order.key(), order.value())));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
      }
    }
  }
}
