package shop;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Billing: charges the card for each order. */
public class Application {
  record Order(String id, int amount) {}

  private static final JsonMapper JSON = new JsonMapper();

  public static void main(String[] args) throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri(System.getenv("AMQP_URL"));
    factory.setAutomaticRecoveryEnabled(false);
    var channel = factory.newConnection().createChannel();
    channel.addShutdownListener(Application::exit);

    channel.queueDeclare("orders-dlq", true, false, false, null);
    channel.queueDeclare("orders", true, false, false,
        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "orders-dlq"));
    channel.basicQos(10);
    channel.basicConsume("orders", false,
        (consumerTag, delivery) -> onOrder(channel, delivery),
        consumerTag -> exit("RabbitMQ cancelled the consumer"));
  }

  static void onOrder(Channel channel, Delivery delivery) throws IOException {
    long tag = delivery.getEnvelope().getDeliveryTag();
    Order order;
    try {
      order = JSON.readValue(delivery.getBody(), Order.class);
    } catch (JacksonException error) {
      // It would fail every time. Without requeue, RabbitMQ dead-letters it.
      channel.basicReject(tag, false);
      return;
    }
    try {
      Support.post("/charges", JSON.writeValueAsString(order), Map.of("Idempotency-Key", "charge-" + order.id()));
    } catch (RuntimeException error) {
      System.err.println("The charge failed: " + error);
      // RabbitMQ redelivers at once, so the pause is the backoff.
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      channel.basicReject(tag, true);
      return;
    }
    channel.basicAck(tag, false);
  }

  /** The supervisor starts a new process, which connects again. */
  static void exit(Object reason) {
    System.err.println("Exiting: " + reason);
    System.exit(1);
  }
}
