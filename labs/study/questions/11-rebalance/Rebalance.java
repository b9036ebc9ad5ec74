package questions.rebalance;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import questions.Check;
import questions.Outage;

/** Each payment takes 400 ms, so ten in one poll exceed the poll interval. */
@Component
class SlowPayments {
  final List<String> paid = new CopyOnWriteArrayList<>();
  private final Outage outage = new Outage();

  void pay(String order) throws InterruptedException {
    outage.call();
    Thread.sleep(400);
    paid.add(order);
  }
}

/** The bug is compiled but not run: without `@Component`, Spring starts no listener. */
class Before {
  private SlowPayments payments;

  // #excerpt before
  @KafkaListener(topics = "slow-orders", groupId = "slow-payments",
      properties = "max.poll.interval.ms=3000") // up to 500 records per poll
  void pay(String order) throws InterruptedException {
    payments.pay(order);
  }
  // #end
}

@Component
class After {
  private final SlowPayments payments;

  After(SlowPayments payments) {
    this.payments = payments;
  }

  // #excerpt after
  @KafkaListener(topics = "slow-orders", groupId = "slow-payments",
      properties = {"max.poll.interval.ms=3000", "max.poll.records=1"})
  void pay(String order) throws InterruptedException {
    payments.pay(order); // needs a timeout well below the poll interval
  }

  @Bean // The default skips after ten attempts.
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end
}

/** Ten slow orders are each paid once, after an outage. */
@Component
class RebalanceCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final SlowPayments payments;

  RebalanceCheck(KafkaTemplate<String, String> kafka, SlowPayments payments) {
    this.kafka = kafka;
    this.payments = payments;
  }

  @Bean
  static NewTopic slowOrders() {
    return new NewTopic("slow-orders", 1, (short) 1);
  }

  @Override
  public void run() throws Exception {
    List<String> orders = List.of("10", "11", "12", "13", "14", "15", "16", "17", "18", "19");
    for (String order : orders) kafka.send("slow-orders", order);
    Check.eventually(orders, () -> payments.paid);
    // A redelivery would arrive before this order.
    kafka.send("slow-orders", "20");
    Check.eventually(10, () -> payments.paid.indexOf("20"));
  }
}
