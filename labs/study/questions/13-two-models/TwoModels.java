package questions.twomodels;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Before {
  private List<String> billed;
  private List<String> mailed;

  // #excerpt before
  @KafkaListener(topics = "shop-orders", groupId = "shop")
  void bill(String order) { billed.add(order); }

  @KafkaListener(topics = "shop-orders", groupId = "shop")
  void mail(String order) { mailed.add(order); }
  // #end
}

/** Both services receive every order. */
@Component
class TwoModelsCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final Set<String> billed = ConcurrentHashMap.newKeySet();
  private final Set<String> mailed = ConcurrentHashMap.newKeySet();

  TwoModelsCheck(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @Bean
  static NewTopic shopOrders() {
    return new NewTopic("shop-orders", 2, (short) 1);
  }

  // #excerpt after
  @KafkaListener(topics = "shop-orders", groupId = "billing")
  void bill(String order) { billed.add(order); }

  @KafkaListener(topics = "shop-orders", groupId = "mail")
  void mail(String order) { mailed.add(order); }
  // #end

  @Override
  public void run() throws Exception {
    kafka.send("shop-orders", 0, "17", "17").get();
    kafka.send("shop-orders", 1, "18", "18").get();
    Check.eventually(Set.of("17", "18"), () -> billed);
    Check.eventually(Set.of("17", "18"), () -> mailed);
  }
}
