package questions.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;
import questions.Check;
import questions.Outage;

/**
 * Consumers receive exactly the committed orders, whenever the check-back arrives. An order's events stay in order
 * through an outage. It needs a RocketMQ cluster, which `run-rocketmq.ts` starts.
 */
@Component
@SuppressWarnings("auxiliaryclass")
class RocketMqCheck implements Check {
  /** More than the 16 retries of a concurrent listener. */
  private final Outage outage = new Outage(20);
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final Map<String, LocalTransactionState> checkBacks = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> lateOrderChecked = new CompletableFuture<>();
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;
  private final Environment settings;

  RocketMqCheck(JdbcTemplate database, TransactionTemplate transaction, Environment settings) {
    this.database = database;
    this.transaction = transaction;
    this.settings = settings;
    System.setProperty("rocketmq.log.root", settings.getRequiredProperty("rocketmq.logs"));
    System.setProperty("rocketmq.namesrv.addr", settings.getRequiredProperty("rocketmq.name-server"));
  }

  private static String textOf(Message message) {
    return new String(message.getBody(), UTF_8);
  }

  private List<String> receivedOf(String prefix) {
    return received.stream().filter(text -> text.startsWith(prefix)).toList();
  }

  private Checkout faultyCheckout() {
    return new Checkout(database, transaction) {
      @Override
      public LocalTransactionState executeLocalTransaction(Message half, Object order) {
        if (order.equals("order fails")) throw new IllegalStateException("a crash before the commit");
        if (order.equals("order is late")) lateOrderChecked.join();
        var state = super.executeLocalTransaction(half, order);
        if (order.equals("order is unconfirmed")) throw new IllegalStateException("a crash after the commit");
        return state;
      }

      @Override
      public LocalTransactionState checkLocalTransaction(MessageExt half) {
        var state = super.checkLocalTransaction(half);
        checkBacks.put(textOf(half), state);
        if (textOf(half).equals("order is late")) lateOrderChecked.complete(null);
        return state;
      }
    };
  }

  @SuppressWarnings("deprecation")
  private void createTopic(DefaultMQProducer producer, String name) throws Exception {
    var api = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQClientAPIImpl();
    api.createTopic(settings.getRequiredProperty("rocketmq.broker"), "TBW102", new TopicConfig(name, 4, 4), 30_000);
    Check.eventually(true, () -> {
      try {
        return !producer.fetchPublishMessageQueues(name).isEmpty();
      } catch (Exception noRouteYet) {
        return false;
      }
    });
  }

  @Override
  public void run() throws Exception {
    Checkout checkout = faultyCheckout();
    checkout.producer.start();
    for (String topic : List.of("orders", "order-events")) createTopic(checkout.producer, topic);
    OrderEvents events = new OrderEvents() {
      @Override
      void apply(MessageExt event) {
        if (textOf(event).equals("17 paid")) outage.call();
        received.add(textOf(event));
      }
    };
    var consumer = new DefaultMQPushConsumer("order-status");
    consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
    consumer.setSuspendCurrentQueueTimeMillis(100);
    for (String topic : List.of("orders", "order-events")) consumer.subscribe(topic, "*");
    events.listen(consumer);
    consumer.start();

    for (String event : List.of("placed", "paid", "canceled")) {
      for (String order : List.of("17", "18"))
        events.publish(checkout.producer, order, new Message("order-events", (order + " " + event).getBytes(UTF_8)));
    }
    List<String> unconfirmed = new ArrayList<>();
    for (String order : List.of("order commits", "order is unconfirmed", "order fails", "order is late")) {
      try {
        checkout.place(order);
      } catch (IllegalStateException expected) {
        unconfirmed.add(order);
      }
    }

    Check.eventually(List.of("order is unconfirmed", "order fails", "order is late"), () -> unconfirmed);
    Check.eventually(List.of("COMMIT_MESSAGE", "ROLLBACK_MESSAGE", "ROLLBACK_MESSAGE"),
        () -> unconfirmed.stream().map(order -> String.valueOf(checkBacks.get(order))).toList());
    List<String> committed = List.of("order commits", "order is unconfirmed");
    Check.eventually(committed, () -> database.queryForList("SELECT id FROM orders ORDER BY id", String.class));
    Check.eventually(committed, () -> receivedOf("order").stream().sorted().toList());
    for (String order : List.of("17 ", "18 "))
      Check.eventually(List.of(order + "placed", order + "paid", order + "canceled"), () -> receivedOf(order));
  }
}
