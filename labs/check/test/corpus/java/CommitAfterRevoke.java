import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Bug: loses messages in a rebalance (modeled on alpakka-kafka#1016).
 *
 * <p>It buffers a batch and keeps polling while it works. When partitions are revoked, it drops their buffered records
 * and commits the consumer's position, which is already past them.
 */
public class CommitAfterRevoke {
  public static void main(String[] args) throws Exception {
    var buffer = new ArrayDeque<ConsumerRecord<String, String>>();
    var consumer = Clients.consumer("billing", Map.of());
    var database = DriverManager.getConnection(System.getenv("JDBC_URL"));
    var pay = database.prepareStatement("INSERT INTO payments (order_id) VALUES (?)");
    consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
        buffer.removeIf(record -> revoked.contains(new TopicPartition(record.topic(), record.partition())));
        consumer.commitSync();
      }

      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> assigned) {}
    });
    while (true) {
      consumer.poll(buffer.isEmpty() ? Duration.ofSeconds(1) : Duration.ZERO).forEach(buffer::add);
      if (buffer.isEmpty()) {
        continue;
      }
      pay.setString(1, Clients.orderId(buffer.remove().value()));
      pay.executeUpdate();
      if (buffer.isEmpty()) {
        consumer.commitSync();
        consumer.resume(consumer.assignment());
      } else {
        consumer.pause(consumer.assignment());
      }
    }
  }
}
