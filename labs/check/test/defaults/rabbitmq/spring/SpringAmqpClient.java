package springamqp;

import app.App;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.context.annotation.Bean;

/** The safe variant is the example of the study question on RabbitMQ. */
@SpringBootApplication
public class SpringAmqpClient {
  public static void main(String[] args) throws IOException {
    var template = SpringApplication.run(SpringAmqpClient.class, args).getBean(RabbitTemplate.class);
    if (!App.IS_CONSUMER) {
      App.serve(order -> {
        template.convertAndSend("orders", order);
        return CompletableFuture.completedFuture(null);
      });
    }
  }

  @Bean
  Queue orders() {
    return new Queue("orders");
  }

  @RabbitListener(queues = "orders", autoStartup = "#{T(app.App).IS_CONSUMER}")
  void onOrder(String order) throws IOException {
    JsonParserFactory.getJsonParser().parseMap(order);
    App.handle(order);
  }
}
