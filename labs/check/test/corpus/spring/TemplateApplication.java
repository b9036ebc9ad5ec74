package template;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/**
 * Bug: loses an accepted order that RabbitMQ does not store. By default, RabbitTemplate publishes without confirms.
 *
 * <p>Fix: turn correlated confirms on, and wait for each.
 */
@SpringBootApplication(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
public class TemplateApplication {
  static final boolean SAFE = "1".equals(System.getenv("SAFE"));

  public static void main(String[] args) throws IOException {
    var application = new SpringApplication(TemplateApplication.class);
    application.setDefaultProperties(Map.of("spring.rabbitmq.publisher-confirm-type", SAFE ? "correlated" : "none"));
    var template = application.run(args).getBean(RabbitTemplate.class);
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.createContext("/orders", exchange -> {
      exchange.sendResponseHeaders(publish(template, exchange.getRequestBody().readAllBytes()) ? 201 : 503, -1);
      exchange.close();
    });
    server.start();
  }

  @Bean
  Queue orders() {
    return new Queue("orders");
  }

  static boolean publish(RabbitTemplate template, byte[] order) {
    try {
      var correlation = new CorrelationData();
      template.convertAndSend("", "orders", order, correlation);
      return !SAFE || correlation.getFuture().get(10, TimeUnit.SECONDS).ack();
    } catch (Exception error) {
      error.printStackTrace();
      return false;
    }
  }
}
