package shop;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.json.JsonMapper;

/** Checkout: publishes each new order for the warehouse. */
public class Application {
  record Order(String id, int amount) {}

  private static final JsonMapper JSON = new JsonMapper();
  private static final int PERSISTENT = 2;
  private static final Set<String> RETURNED = ConcurrentHashMap.newKeySet();

  public static void main(String[] args) throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri(System.getenv("AMQP_URL"));
    factory.setAutomaticRecoveryEnabled(false);
    var channel = factory.newConnection().createChannel();
    channel.addShutdownListener(Application::exit);

    channel.exchangeDeclare("shop", "direct", true);
    channel.queueDeclare("orders", true, false, false, null);
    channel.queueBind("orders", "shop", "order.created");
    channel.confirmSelect();
    // RabbitMQ returns an unroutable message first, and then confirms it.
    channel.addReturnListener(message -> RETURNED.add(message.getProperties().getMessageId()));
    Support.serve(body -> placeOrder(channel, body));
  }

  /** Threads must not publish on one channel at the same time. */
  static synchronized void placeOrder(Channel channel, String body) {
    var order = JSON.readValue(body, Order.class);
    var properties = new BasicProperties.Builder().messageId(order.id()).deliveryMode(PERSISTENT).build();
    try {
      channel.basicPublish("shop", "order.created", true, properties, body.getBytes(StandardCharsets.UTF_8));
      boolean isConfirmed = channel.waitForConfirms(10_000);
      if (RETURNED.remove(order.id())) throw new IOException("No queue is bound for " + order.id());
      if (!isConfirmed) throw new IOException("RabbitMQ did not store " + order.id());
    } catch (Exception error) {
      throw new IllegalStateException(error);
    }
  }

  /** The supervisor starts a new process, which connects again. */
  static void exit(Object reason) {
    System.err.println("Exiting: " + reason);
    System.exit(1);
  }
}
