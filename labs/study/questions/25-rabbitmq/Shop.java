package questions.rabbitmq;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.springframework.amqp.core.QueueBuilder.Overflow.rejectPublish;

import app.App;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.springframework.amqp.core.Declarables;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.context.annotation.Bean;

/** Runs as the consumer or as the publisher. It is also the safe Spring AMQP program of labs/check/test/defaults. */
@SpringBootApplication
public class Shop {
  private final RabbitTemplate template;

  Shop(RabbitTemplate template) {
    this.template = template;
  }

  // #excerpt publisher
  static final String[] PUBLISHER = { // application.properties
    "spring.rabbitmq.publisher-confirm-type=correlated",
    "spring.rabbitmq.publisher-returns=true" // also sets mandatory
  };

  void publish(String order) throws Exception {
    var sent = new CorrelationData();
    template.convertAndSend("", "orders", order, sent); // persistent by default
    if (!sent.getFuture().get(10, SECONDS).ack() || sent.getReturned() != null)
      throw new IOException("unconfirmed");
  }
  // #end

  // #excerpt listener
  static final String[] LISTENER = { // application.properties
    "spring.rabbitmq.listener.simple.retry.enabled=true",
    "spring.rabbitmq.listener.simple.default-requeue-rejected=false"
  };

  @Bean
  static Declarables queues() {
    return new Declarables(
        QueueBuilder.durable("orders.dlq").quorum().build(),
        QueueBuilder.durable("orders").quorum()
            .deadLetterExchange("").deadLetterRoutingKey("orders.dlq")
            .withArgument("x-dead-letter-strategy", "at-least-once")
            .overflow(rejectPublish).build());
  }

  @RabbitListener(queues = "orders") // acks after the method returns
  void onOrder(String order) throws IOException {
    charge(order); // idempotent
  }
  // #end

  private void charge(String order) throws IOException {
    JsonParserFactory.getJsonParser().parseMap(order);
    App.handle(order);
  }

  public static void main(String[] args) throws IOException {
    var shop = new SpringApplicationBuilder(Shop.class)
        .properties(App.IS_CONSUMER ? LISTENER : PUBLISHER)
        .properties("spring.rabbitmq.listener.simple.auto-startup=" + App.IS_CONSUMER)
        .run(args)
        .getBean(Shop.class);
    if (App.IS_CONSUMER) return;
    App.serve(order -> {
      try {
        shop.publish(order);
        return CompletableFuture.completedFuture(null);
      } catch (Exception failure) {
        return CompletableFuture.failedFuture(failure);
      }
    });
  }
}
