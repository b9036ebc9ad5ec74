package shop;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.json.JsonMapper;

/** Checkout: publishes each new order for the warehouse. */
public class Application {
  record Order(String id, int amount) {}

  private static final JsonMapper JSON = new JsonMapper();

  public static void main(String[] args) throws Exception {
    var factory = new ConnectionFactory();
    factory.setUri(System.getenv("AMQP_URL"));
    factory.setAutomaticRecoveryEnabled(false);
    var channel = factory.newConnection().createChannel();
    channel.addShutdownListener(Application::exit);

    channel.exchangeDeclare("shop", "direct", true);
    channel.queueDeclare("orders", true, false, false, null);
    channel.queueBind("orders", "shop", "order.created");
    Support.serve(body -> placeOrder(channel, body));
  }

  /** Threads must not publish on one channel at the same time. */
  static synchronized void placeOrder(Channel channel, String body) {
    var order = JSON.readValue(body, Order.class);
    var properties = new BasicProperties.Builder().messageId(order.id()).build();
    try {
      channel.basicPublish("shop", "order.created", properties, body.getBytes(StandardCharsets.UTF_8));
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
