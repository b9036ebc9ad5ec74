package questions.order;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

/** What breaks is compiled only: without `@Component` nobody listens. */
class Pool {
  private ExecutorService pool;
  private Moves moves;

  // #excerpt before
  @KafkaListener(topics = "moves", groupId = "stock")
  void move(ConsumerRecord<String, String> move) {
    pool.submit(() -> moves.apply(move.key(), move.value()));
  }
  // #end
}

@Component
class Moves {
  private final Map<String, List<String>> applied = new ConcurrentHashMap<>();

  void apply(String article, String move) {
    applied.computeIfAbsent(article, key -> new CopyOnWriteArrayList<>()).add(move);
  }

  List<String> of(String article) {
    return applied.getOrDefault(article, List.of());
  }
}

@Component
class Stock {
  private final Moves moves;

  Stock(Moves moves) {
    this.moves = moves;
  }

  // #excerpt after
  @KafkaListener(topics = "moves", groupId = "stock", concurrency = "4") // a thread for each partition
  void move(ConsumerRecord<String, String> move) {
    moves.apply(move.key(), move.value());
  }
  // #end
}

/** The moves of each article are applied in the order in which they were sent. */
@Component
class OrderCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final Moves moves;

  OrderCheck(KafkaTemplate<String, String> kafka, Moves moves) {
    this.kafka = kafka;
    this.moves = moves;
  }

  @Bean
  static NewTopic moveTopic() {
    return new NewTopic("moves", 4, (short) 1);
  }

  @Override
  public void run() throws Exception {
    List<String> sent = List.of("in 5", "out 2", "out 3", "in 1");
    for (String move : sent) {
      for (String article : List.of("shirt", "shoe", "hat")) kafka.send("moves", article, move).get();
    }
    for (String article : List.of("shirt", "shoe", "hat")) Check.eventually(sent, () -> moves.of(article));
  }
}
