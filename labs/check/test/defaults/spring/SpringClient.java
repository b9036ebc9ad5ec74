package spring;

import app.App;
import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.util.backoff.FixedBackOff;

@SpringBootApplication
public class SpringClient {
  private final KafkaTemplate<String, String> template;

  SpringClient(KafkaTemplate<String, String> template) {
    this.template = template;
  }

  public static void main(String[] args) throws IOException {
    var template = SpringApplication.run(SpringClient.class, args).getBean(SpringClient.class).template;
    if (!App.IS_CONSUMER) {
      App.serve(value -> template.send("orders", value));
    }
  }

  @Bean
  @ConditionalOnProperty(name = "SAFE", havingValue = "1")
  static DefaultErrorHandler errorHandler() {
    return new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  @KafkaListener(topics = "orders", groupId = "billing", autoStartup = "#{T(app.App).IS_CONSUMER}")
  void onOrder(String value) throws IOException {
    App.handle(value);
  }
}
