package questions.largemessages;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.KafkaException;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

/** With the default limits, a large invoice is rejected in the record, and arrives by reference. */
@Component
class LargeMessagesCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  /** Takes the place of an object store. */
  private final Map<String, String> bucket = new ConcurrentHashMap<>();
  private final List<String> received = new CopyOnWriteArrayList<>();

  LargeMessagesCheck(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @Bean
  static NewTopic largeInvoices() {
    return new NewTopic("large-invoices", 1, (short) 1);
  }

  private void sendInline(String order, String file) throws Exception {
    // #excerpt before
    kafka.send("large-invoices", order, file).get(); // RecordTooLargeException
    // #end
  }

  private void sendReference(String order, String file) throws Exception {
    // #excerpt after
    String name = "invoices/" + order;
    bucket.put(name, file);
    kafka.send("large-invoices", order, name).get();
    // #end
  }

  @KafkaListener(topics = "large-invoices", groupId = "invoice-archive")
  void receive(String name) {
    received.add(bucket.get(name));
  }

  @Override
  public void run() throws Exception {
    String file = "x".repeat(2 << 20);
    try {
      sendInline("order-17", file);
      throw new AssertionError("The large record was accepted");
    } catch (KafkaException error) {
      if (!error.contains(RecordTooLargeException.class)) throw error;
    }
    sendReference("order-17", file);
    Check.eventually(true, () -> received.equals(List.of(file)));
  }
}
