import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Several producers and consumer groups at a fixed rate, with Poisson arrivals. ProducerPerformance has one producer
 * and no keys.
 *
 * Each line on stdin is one load: properties, separated by tabs. Those that start with "load." describe the load, and
 * the others go to the clients. The program prints "counts RECORDS BYTES REQUESTS MICROSECONDS" at both ends of the
 * measured window, and then "done". It exits when stdin closes or a send fails.
 */
@SuppressWarnings("deprecation")
public class PacedLoad {
  public static void main(String[] args) throws Exception {
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = commands.readLine()) != null; ) {
      var settings = new Properties();
      settings.load(new StringReader(line.replace('\t', '\n')));
      run(settings);
      System.out.println("done");
    }
    System.exit(0);
  }

  static int number(Properties settings, String name) {
    return Integer.parseInt(settings.getProperty("load." + name));
  }

  static void run(Properties settings) throws Exception {
    String topic = settings.getProperty("load.topic");
    byte[][] values = Arrays.stream(Files.readString(Path.of(settings.getProperty("load.payload"))).split("\u001e"))
        .map(value -> value.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
    var isOver = new AtomicBoolean();
    var groups = new ArrayList<Thread>();
    for (int i = 0; i < number(settings, "groups"); i++) {
      String group = topic + "-" + i;
      groups.add(new Thread(() -> consume(settings, topic, group, isOver)));
    }
    groups.forEach(Thread::start);
    var producers = new ArrayList<KafkaProducer<byte[], byte[]>>();
    for (int i = 0; i < number(settings, "producers"); i++)
      producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    for (var producer : producers) producer.send(new ProducerRecord<>(topic, values[0])).get();

    var random = new Random(1);
    var records = new AtomicLong();
    var bytes = new AtomicLong();
    boolean isKeyed = Boolean.parseBoolean(settings.getProperty("load.keyed"));
    double gapNanos = 1e9 / number(settings, "rate");
    for (String phase : List.of("settleMs", "windowMs")) {
      long due = System.nanoTime();
      long end = due + number(settings, phase) * 1_000_000L;
      for (long now; (now = System.nanoTime()) < end; ) {
        if (now < due) {
          LockSupport.parkNanos(Math.max(Math.min(due, end) - now, 200_000));
          continue;
        }
        due += (long) (-Math.log(1 - random.nextDouble()) * gapNanos);
        byte[] value = values[random.nextInt(values.length)];
        byte[] key = isKeyed ? Integer.toString(random.nextInt(1_000_000)).getBytes() : null;
        producers.get(random.nextInt(producers.size())).send(new ProducerRecord<>(topic, key, value), (done, error) -> {
          if (error != null) fail(error);
          records.incrementAndGet();
          bytes.addAndGet(value.length);
        });
      }
      long requests = 0;
      for (var producer : producers)
        for (var metric : producer.metrics().values())
          if (metric.metricName().name().equals("request-total") && metric.metricName().group().equals("producer-metrics"))
            requests += ((Number) metric.metricValue()).longValue();
      System.out.println("counts " + records + " " + bytes + " " + requests + " " + System.nanoTime() / 1000);
    }
    isOver.set(true);
    for (var producer : producers) producer.close();
    for (var group : groups) group.join();
  }

  static void consume(Properties shared, String topic, String group, AtomicBoolean isOver) {
    var settings = (Properties) shared.clone();
    settings.put("group.id", group);
    try {
      var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
      consumer.subscribe(List.of(topic));
      while (!isOver.get()) consumer.poll(Duration.ofMillis(50));
      consumer.close(Duration.ZERO);
    } catch (RuntimeException error) {
      if (!isOver.get()) fail(error);
    }
  }

  static void fail(Exception error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
