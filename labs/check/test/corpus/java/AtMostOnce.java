import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Correct: at most once per offset.
 *
 * <p>It sends notifications only after the batch's offsets are committed. A failed commit ends the process before
 * anything is sent.
 */
public class AtMostOnce {
  public static void main(String[] args) {
    try (var consumer = Clients.consumer("notifier", Map.of())) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) {
          continue;
        }
        consumer.commitSync(records.nextOffsets());
        records.forEach(order -> System.out.println("notified " + Clients.orderId(order.value())));
      }
    }
  }
}
