package questions.whyqueue;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

interface Service {
  void handle(String order);
}

@Component
class Checkout {
  private final JdbcTemplate database;
  private final KafkaTemplate<String, String> kafka;

  Checkout(JdbcTemplate database, KafkaTemplate<String, String> kafka) {
    this.database = database;
    this.kafka = kafka;
    database.execute("CREATE TABLE checkouts (id VARCHAR PRIMARY KEY)");
  }

  // #excerpt before
  void callServices(String order, List<Service> services) {
    database.update("INSERT INTO checkouts VALUES (?)", order);
    for (Service service : services) service.handle(order);
  }
  // #end

  // #excerpt after
  void publish(String order) throws Exception {
    database.update("INSERT INTO checkouts VALUES (?)", order);
    kafka.send("checkout-orders", order, order).get(); // still a dual write
  }
  // #end
}

/** A failing service fails a direct call. Behind the queue, checkout succeeds and the service is retried. */
@Component
class WhyQueueCheck implements Check {
  private final Checkout checkout;
  private final Set<String> attempted = ConcurrentHashMap.newKeySet();
  private final List<String> mailed = new CopyOnWriteArrayList<>();

  WhyQueueCheck(Checkout checkout) {
    this.checkout = checkout;
  }

  @Bean
  static NewTopic checkoutOrders() {
    return new NewTopic("checkout-orders", 1, (short) 1);
  }

  /** Fails on the first attempt for each order. */
  @KafkaListener(topics = "checkout-orders", groupId = "checkout-mail")
  void mail(String order) {
    if (attempted.add(order)) throw new IllegalStateException("The mail server is down");
    mailed.add(order);
  }

  @Override
  public void run() throws Exception {
    try {
      checkout.callServices("16", List.of(this::mail));
      throw new AssertionError("The direct call should fail");
    } catch (IllegalStateException expected) {
      checkout.publish("17");
    }
    Check.eventually(List.of("17"), () -> mailed);
  }
}
