import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;

/**
 * Each line of stdin starts a consumer: "TOPICS MODE SETTING=VALUE ...". The line "stop" stops all of them. MODE is
 * "plain", "slow:FACTOR", "queues:N" or "forward:TOPIC". A value starts with its id and its work in ms.
 * Processed ids go to stdout.
 */
public class Consumers {
  static volatile boolean stopping;

  public static void main(String[] args) throws Exception {
    var threads = new ArrayList<Thread>();
    var in = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = in.readLine()) != null; ) {
      if (line.equals("stop")) {
        stopping = true;
        for (var thread : threads) thread.join();
        stopping = false;
        continue;
      }
      var words = line.split(" ");
      threads.add(new Thread(() -> consume(words)));
      threads.get(threads.size() - 1).start();
    }
    System.exit(0);
  }

  static void consume(String[] words) {
    var settings = new Properties();
    for (int i = 2; i < words.length; i++) settings.put(words[i].split("=")[0], words[i].split("=")[1]);
    var mode = words[1].split(":");
    var producer =
        mode[0].equals("forward") ? new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()) : null;
    var queues = new ExecutorService[mode[0].equals("queues") ? Integer.parseInt(mode[1]) : 0];
    Arrays.setAll(queues, i -> Executors.newSingleThreadExecutor());
    int slowdown = mode[0].equals("slow") ? Integer.parseInt(mode[1]) : 1;
    var room = new Semaphore(1000);
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(words[0].split(",")));
      while (!stopping) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          if (producer != null) producer.send(new ProducerRecord<>(mode[1], record.key(), record.value()));
          else if (queues.length == 0) handle(record.value(), slowdown);
          else {
            long hash = Utils.toPositive(Utils.murmur2(record.key().getBytes()));
            room.acquireUninterruptibly();
            queues[(int) ((hash * queues.length) >> 31)].execute(() -> {
              handle(record.value(), slowdown);
              room.release();
            });
          }
        }
        if (producer != null) producer.flush();
      }
    }
  }

  static void handle(String value, int slowdown) {
    var fields = value.split(" ");
    Utils.sleep(slowdown * Long.parseLong(fields[1]));
    System.out.println(fields[0]);
  }
}
