import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The client setup that the Java services share. */
final class Clients {
  private static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
  private static final Pattern ID = Pattern.compile("\"id\"\\s*:\\s*\"([^\"]+)\"");

  /** Creates a consumer with manual commits. */
  static KafkaConsumer<String, String> consumer(String group, Map<String, Object> overrides) {
    var config = new HashMap<String, Object>(Map.of(
        "bootstrap.servers", SERVERS, "group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false));
    config.putAll(overrides);
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  /** Creates a transactional producer. Each process has a separate transactional id, as in Kafka Streams. */
  static KafkaProducer<String, String> transactionalProducer(String prefix) {
    Map<String, Object> config = Map.of("bootstrap.servers", SERVERS, "transactional.id", prefix + UUID.randomUUID());
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  static String orderId(String json) {
    return ID.matcher(json).results().findFirst().orElseThrow().group(1);
  }
}
