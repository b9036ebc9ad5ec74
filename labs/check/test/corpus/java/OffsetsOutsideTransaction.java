import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Bug: writes output messages twice.
 *
 * <p>The output is transactional, but the consumer commits its offsets after the transaction. A crash between the two
 * commits repeats the batch. It uses the KIP-848 protocol.
 */
public class OffsetsOutsideTransaction {
  public static void main(String[] args) {
    try (var producer = Clients.transactionalProducer("invoicing-");
        var consumer = Clients.consumer("invoicing", Map.of("group.protocol", "consumer"))) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) {
          continue;
        }
        producer.beginTransaction();
        records.forEach(order -> producer.send(new ProducerRecord<>("invoices", order.key(), order.value())));
        producer.commitTransaction();
        consumer.commitSync();
      }
    }
  }
}
