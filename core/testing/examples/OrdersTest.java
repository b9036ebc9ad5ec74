import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Starts `mqlab broker --temporary` from Java. The broker uses a free port and a temporary directory, and exits when
 * its stdin closes, so it never outlives this program.
 *
 * Run it with kafka-clients on the class path: `java -cp … OrdersTest.java node_modules/.bin/mqlab`.
 */
public class OrdersTest {
  public static void main(String[] command) throws Exception {
    var arguments = new java.util.ArrayList<>(List.of(command));
    arguments.addAll(List.of("broker", "--temporary"));
    var broker = new ProcessBuilder(arguments).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (var output = new BufferedReader(new InputStreamReader(broker.getInputStream()))) {
      var ready = output.readLine(); // ready HOST:PORT
      var servers = ready.substring("ready ".length());

      try (var producer = new KafkaProducer<>(settings(servers, Map.of()), new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("orders", "order-1", "paid")).get();
      }
      var group = Map.of("group.id", "payments", "auto.offset.reset", "earliest");
      try (var consumer = new KafkaConsumer<>(settings(servers, group), new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(List.of("orders"));
        for (var deadline = System.nanoTime() + 20_000_000_000L; System.nanoTime() < deadline; ) {
          for (var record : consumer.poll(Duration.ofMillis(200))) {
            System.out.println(record.key() + " " + record.value());
            return;
          }
        }
      }
      throw new AssertionError("the order did not arrive");
    } finally {
      broker.destroy();
    }
  }

  private static Properties settings(String servers, Map<String, String> more) {
    var settings = new Properties();
    settings.put("bootstrap.servers", servers);
    settings.putAll(more);
    return settings;
  }
}
