package questions.piledup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

/** What breaks is compiled only: without `@Component` nobody listens. */
class InTurn {
  private KafkaTemplate<String, String> kafka;
  private int turn = 0;

  // #excerpt before
  @KafkaListener(topics = "bills", groupId = "billing")
  void forward(ConsumerRecord<String, String> bill) {
    kafka.send("bills-wide", turn++ % 10, bill.key(), bill.value());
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
  @KafkaListener(topics = "bills", groupId = "billing")
  void forward(ConsumerRecord<String, String> bill) throws Exception {
    var copy = new ProducerRecord<>("bills-wide", bill.key(), bill.value());
    copy.headers().add("origin", (bill.partition() + ":" + bill.offset()).getBytes(UTF_8));
    kafka.send(copy).get(); // then the offset is committed
  }
  // #end
}

/** What the wide topic has: by key the one partition, and the last bill with its origin. */
@Component
class WideReader {
  final Map<String, Integer> partitions = new ConcurrentHashMap<>();
  final Map<String, String> origins = new ConcurrentHashMap<>();

  @KafkaListener(topics = "bills-wide", groupId = "billing-wide")
  void bill(ConsumerRecord<String, String> bill) {
    Integer before = partitions.put(bill.key(), bill.partition());
    if (before != null && before != bill.partition()) throw new IllegalStateException(bill.key() + " is in two partitions");
    origins.put(bill.value(), new String(bill.headers().lastHeader("origin").value(), UTF_8));
  }
}

/** Bills of one customer stay in one partition and know where they came from. */
@Component
class PiledUpCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final WideReader reader;

  PiledUpCheck(KafkaTemplate<String, String> kafka, WideReader reader) {
    this.kafka = kafka;
    this.reader = reader;
  }

  @Bean
  static NewTopic bills() {
    return new NewTopic("bills", 1, (short) 1);
  }

  @Bean
  static NewTopic billsWide() {
    return new NewTopic("bills-wide", 10, (short) 1);
  }

  @Override
  public void run() throws Exception {
    for (int bill = 0; bill < 12; bill++) kafka.send("bills", "customer " + bill % 4, "bill " + bill).get();
    Check.eventually("0:11", () -> reader.origins.get("bill 11"));
    Check.eventually(12, () -> reader.origins.size());
    Check.eventually(4, () -> reader.partitions.size());
  }
}
