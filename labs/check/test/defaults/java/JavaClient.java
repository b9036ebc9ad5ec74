import app.App;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class JavaClient {
  private static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

  public static void main(String[] args) throws IOException {
    if (App.IS_CONSUMER) {
      consume();
    } else {
      produce();
    }
  }

  private static void consume() throws IOException {
    Map<String, Object> config = Map.of("bootstrap.servers", SERVERS, "group.id", "billing");
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    while (true) {
      for (var record : consumer.poll(Duration.ofMillis(100))) {
        App.handle(record.value());
      }
    }
  }

  private static void produce() throws IOException {
    Map<String, Object> config = Map.of("bootstrap.servers", SERVERS);
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    App.serve(value -> producer.send(new ProducerRecord<>("orders", value)));
  }
}
