package questions.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus.SUCCESS;
import static org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
import static org.apache.rocketmq.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static org.apache.rocketmq.client.producer.SendStatus.SEND_OK;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

class Checkout implements TransactionListener {
  final TransactionMQProducer producer = new TransactionMQProducer("checkout");
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;

  Checkout(JdbcTemplate database, TransactionTemplate transaction) {
    this.database = database;
    this.transaction = transaction;
    producer.setTransactionListener(this);
    database.execute("CREATE TABLE orders (id VARCHAR PRIMARY KEY)");
    database.execute("CREATE TABLE outcomes (id VARCHAR PRIMARY KEY, state VARCHAR)");
  }

  // #excerpt transaction
  void place(String order) throws MQClientException {
    var result = producer.sendMessageInTransaction(new Message("orders", order.getBytes(UTF_8)), order);
    if (result.getLocalTransactionState() != COMMIT_MESSAGE) throw new IllegalStateException("unconfirmed");
  }

  public LocalTransactionState executeLocalTransaction(Message half, Object order) {
    transaction.executeWithoutResult(status -> {
      database.update("INSERT INTO outcomes VALUES (?, 'COMMIT_MESSAGE')", half.getTransactionId());
      database.update("INSERT INTO orders VALUES (?)", order);
    });
    return COMMIT_MESSAGE; // An exception means unknown.
  }

  public LocalTransactionState checkLocalTransaction(MessageExt half) {
    String id = half.getTransactionId();
    // The primary key waits for an open transaction, and rejects a late one.
    database.update("INSERT INTO outcomes VALUES (?, 'ROLLBACK_MESSAGE') ON CONFLICT DO NOTHING", id);
    return LocalTransactionState.valueOf(
        database.queryForObject("SELECT state FROM outcomes WHERE id = ?", String.class, id));
  }
  // #end
}

abstract class OrderEvents {
  abstract void apply(MessageExt event);

  // #excerpt orderly
  void publish(DefaultMQProducer producer, String order, Message event) throws Exception {
    var result = producer.send(event, new SelectMessageQueueByHash(), order); // same order, same queue
    if (result.getSendStatus() != SEND_OK) throw new IllegalStateException("unconfirmed");
  }

  void listen(DefaultMQPushConsumer consumer) {
    consumer.registerMessageListener((MessageListenerOrderly) (events, context) -> {
      try {
        events.forEach(this::apply);
        return SUCCESS;
      } catch (RuntimeException failure) {
        return SUSPEND_CURRENT_QUEUE_A_MOMENT; // By default, retries never end.
      }
    });
  }
  // #end
}
