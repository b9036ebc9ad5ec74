package acknone;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/**
 * Bug: loses the messages that it holds when it is killed. The acknowledge mode "none" is automatic acknowledgement.
 *
 * <p>Fix: the mode "auto", in which the container acknowledges after the listener has returned.
 */
@SpringBootApplication(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
public class AckNoneApplication {
  static final boolean SAFE = "1".equals(System.getenv("SAFE"));

  public static void main(String[] args) {
    var application = new SpringApplication(AckNoneApplication.class);
    application.setDefaultProperties(
        Map.of("spring.rabbitmq.listener.simple.acknowledge-mode", SAFE ? "auto" : "none"));
    application.run(args);
  }

  @Bean
  Queue orders() {
    return new Queue("orders");
  }

  @RabbitListener(queues = "orders")
  void onOrder(byte[] order) throws IOException {
    var call = (HttpURLConnection) URI.create(System.getenv("PAYMENTS_URL")).toURL().openConnection();
    call.setDoOutput(true);
    call.getOutputStream().write(order);
    call.getInputStream().close();
  }
}
