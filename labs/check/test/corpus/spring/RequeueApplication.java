package requeue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.context.annotation.Bean;

/**
 * Bug: never gets past a message that is not JSON. The container requeues a message whenever the listener throws.
 *
 * <p>Fix: reject that message without requeue, to a dead-letter exchange.
 */
@SpringBootApplication(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
public class RequeueApplication {
  static final boolean SAFE = "1".equals(System.getenv("SAFE"));

  public static void main(String[] args) {
    SpringApplication.run(RequeueApplication.class, args);
  }

  @Bean
  Queue orders() {
    return QueueBuilder.durable("orders").deadLetterExchange("").deadLetterRoutingKey("orders.dead").build();
  }

  @Bean
  Queue deadLetters() {
    return new Queue("orders.dead");
  }

  @RabbitListener(queues = "orders")
  void onOrder(byte[] order) throws IOException {
    try {
      JsonParserFactory.getJsonParser().parseMap(new String(order));
    } catch (JsonParseException error) {
      throw SAFE ? new AmqpRejectAndDontRequeueException(error) : error;
    }
    var call = (HttpURLConnection) URI.create(System.getenv("PAYMENTS_URL")).toURL().openConnection();
    call.setDoOutput(true);
    call.getOutputStream().write(order);
    call.getInputStream().close();
  }
}
