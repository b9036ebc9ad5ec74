package shop;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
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

    channel.queueDeclare("orders", true, false, false, null);
    channel.basicConsume("orders", true,
        (consumerTag, delivery) -> onOrder(channel, delivery),
        consumerTag -> exit("RabbitMQ cancelled the consumer"));
  }

  static void onOrder(Channel channel, Delivery delivery) throws IOException {
    try {
      var order = JSON.readValue(delivery.getBody(), Order.class);
      Support.post("/charges", JSON.writeValueAsString(order));
    } catch (RuntimeException error) {
      System.err.println("The charge failed: " + error);
    }
  }

  /** The supervisor starts a new process, which connects again. */
  static void exit(Object reason) {
    System.err.println("Exiting: " + reason);
    System.exit(1);
  }
}
