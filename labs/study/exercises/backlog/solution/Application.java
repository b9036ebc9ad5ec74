package shop;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;

/** Loyalty: credits the points for each order. A dispatcher spreads the backlog over a topic with more partitions. */
@SpringBootApplication
public class Application {
  // Keys do not spread evenly, so this is more than the ten calls that are needed.
  private static final int PARTITIONS = 16;

  private final KafkaTemplate<String, String> kafka;

  Application(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }

  @Bean
  static NewTopic wideTopic() {
    return TopicBuilder.name("orders-wide").partitions(PARTITIONS).build();
  }

  // The dispatcher takes over the old group and its offset. It keeps the key, so a customer stays in one partition.
  @KafkaListener(topics = "orders", groupId = "loyalty", batch = "true")
  void dispatch(List<ConsumerRecord<String, String>> records) {
    Support.retry(() -> {
      var sends = records.stream().map(record -> kafka.send("orders-wide", record.key(), record.value())).toList();
      sends.forEach(CompletableFuture::join);
    });
  }

  @KafkaListener(topics = "orders-wide", groupId = "loyalty-workers", concurrency = "" + PARTITIONS)
  void onOrder(ConsumerRecord<String, String> record) {
    Support.retry(() -> Support.post("/points", record.value()));
  }
}
