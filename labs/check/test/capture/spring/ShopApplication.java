package shop;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.springframework.amqp.rabbit.annotation.Exchange;
import org.springframework.amqp.rabbit.annotation.Queue;
import org.springframework.amqp.rabbit.annotation.QueueBinding;
import org.springframework.amqp.rabbit.annotation.RabbitHandler;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.support.converter.JacksonJsonMessageConverter;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.stereotype.Component;

/** Publishes an order for each HTTP request, and charges it in a listener that needs the type header. */
@SpringBootApplication
public class ShopApplication {
  public record OrderPlaced(UUID eventId, UUID number, double total, Instant at) {}

  public static void main(String[] args) {
    var json = "org.springframework.kafka.support.serializer.JacksonJson";
    var application = new SpringApplication(ShopApplication.class);
    application.setAdditionalProfiles(args[0]);
    application.setDefaultProperties(Map.of(
        "spring.kafka.consumer.auto-offset-reset", "earliest",
        "spring.kafka.consumer.properties.spring.json.trusted.packages", "shop",
        "spring.kafka.consumer.value-deserializer", json + "Deserializer",
        "spring.kafka.producer.value-serializer", json + "Serializer"));
    application.run();
  }

  static void serve(Consumer<OrderPlaced> publish) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.createContext("/orders", exchange -> {
      publish.accept(new OrderPlaced(UUID.randomUUID(), UUID.randomUUID(), 10, Instant.now()));
      exchange.sendResponseHeaders(204, -1);
    });
    server.start();
  }

  static void charge(OrderPlaced order) throws IOException {
    var connection = URI.create(System.getenv("API_URL") + "/charges").toURL().openConnection();
    connection.setDoOutput(true);
    connection.getOutputStream().write(order.number().toString().getBytes());
    connection.getInputStream().close();
  }

  @Bean
  JacksonJsonMessageConverter converter() {
    return new JacksonJsonMessageConverter("shop");
  }

  @Component
  @Profile("kafka")
  public static class OnKafka {
    OnKafka(KafkaTemplate<String, Object> template) throws IOException {
      serve(order -> template.send("orders", order.number().toString(), order));
    }

    @KafkaListener(topics = "orders", groupId = "billing")
    public void onOrder(OrderPlaced order) throws IOException {
      charge(order);
    }
  }

  @Component
  @Profile("rabbitmq")
  @RabbitListener(bindings = @QueueBinding(
      value = @Queue("billing"), exchange = @Exchange(name = "shop", type = "topic"), key = "order.*"))
  public static class OnRabbitMq {
    OnRabbitMq(RabbitTemplate template) throws IOException {
      serve(order -> template.convertAndSend("shop", "order.placed", order, message -> {
        message.getMessageProperties().setHeader("version", 2);
        return message;
      }));
    }

    @RabbitHandler
    public void onOrder(OrderPlaced order, @Headers Map<String, Object> headers) throws IOException {
      if (headers.get("version").equals(2)) charge(order);
    }
  }
}
