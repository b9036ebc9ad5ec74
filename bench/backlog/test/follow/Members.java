import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.ToIntFunction;
import javax.tools.ToolProvider;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;

/**
 * Kafka's consumer with its default settings. A line of stdin is "GROUP" to stop that group, or "GROUP TOPICS MODE CODE
 * SETTING=VALUE ..." to add a member, with tabs between the fields. MODE is "plain", "hung", "queues:COUNT:CAPACITY" or
 * "forward:TOPIC". CODE chooses the queue or partition. It prints "GROUP TOPIC PARTITION OFFSET" for each processed record.
 */
public class Members extends Thread implements ConsumerRebalanceListener {
  final String[] words, mode;
  final Properties settings = new Properties();
  final ToIntFunction<ConsumerRecord<byte[], byte[]>> route;
  final List<ThreadPoolExecutor> queues = new ArrayList<>();
  final Deque<ConsumerRecord<byte[], byte[]>> waiting = new ArrayDeque<>();
  final Map<TopicPartition, TreeMap<Long, Future<?>>> unfinished = new HashMap<>();
  KafkaConsumer<byte[], byte[]> consumer;
  volatile boolean stopping;

  public static void main(String[] args) throws Exception {
    var members = new ArrayList<Members>();
    var in = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = in.readLine()) != null; ) {
      var words = line.split("\t");
      if (words.length > 1) members.add(new Members(words));
      else for (var each : members) each.stopping |= each.words[0].equals(words[0]);
    }
    System.exit(0);
  }

  Members(String[] words) throws Exception {
    this.words = words;
    mode = words[2].split(":");
    route = words[3].isEmpty() ? null : compiled(words[3]);
    settings.put("group.id", words[0]);
    for (int i = 4; i < words.length; i++) settings.load(new StringReader(words[i]));
    while (mode[0].equals("queues") && queues.size() < Integer.parseInt(mode[1]))
      queues.add(new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(Integer.parseInt(mode[2]))));
    start();
  }

  @SuppressWarnings("unchecked")
  static ToIntFunction<ConsumerRecord<byte[], byte[]>> compiled(String code) throws Exception {
    var file = Files.createDirectories(Path.of("route" + code.hashCode())).resolve("Route.java");
    if (!Files.exists(file)) {
      Files.writeString(file, """
          import org.apache.kafka.clients.consumer.ConsumerRecord;
          import org.apache.kafka.common.utils.Utils;
          public class Route implements java.util.function.ToIntFunction<ConsumerRecord<byte[], byte[]>> {
            int turn;
            public int applyAsInt(ConsumerRecord<byte[], byte[]> record) { %s }
          }""".formatted(code));
      ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString());
    }
    var type = new URLClassLoader(new URL[] {file.getParent().toUri().toURL()}).loadClass("Route");
    return (ToIntFunction<ConsumerRecord<byte[], byte[]>>) type.getConstructor().newInstance();
  }

  public void run() {
    var bytes = new ByteArraySerializer();
    var producer = mode[0].equals("forward") ? new KafkaProducer<>(settings, bytes, bytes) : null;
    consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(words[1].split(",")), this);
    while (!stopping) {
      var records = consumer.poll(Duration.ofMillis(100));
      switch (mode[0]) {
        case "plain" -> records.forEach(this::handle);
        case "hung" -> hang(records);
        case "queues" -> enqueue(records);
        default -> forward(records, producer);
      }
    }
    consumer.close();
  }

  /** Stands for a consumer that is too slow to finish a poll. */
  void hang(ConsumerRecords<byte[], byte[]> records) {
    if (records.isEmpty()) return;
    handle(records.iterator().next());
    while (!stopping) Utils.sleep(50);
    for (var each : records.partitions()) consumer.seek(each, records.records(each).get(0).offset());
  }

  void forward(ConsumerRecords<byte[], byte[]> records, KafkaProducer<byte[], byte[]> producer) {
    for (var each : records) {
      var headers = each.headers().add("source", sourceOf(each).getBytes());
      producer.send(new ProducerRecord<>(mode[1], route.applyAsInt(each), each.timestamp(), each.key(), each.value(), headers));
    }
    producer.flush();
    if (!records.isEmpty()) consumer.commitSync();
  }

  void enqueue(ConsumerRecords<byte[], byte[]> records) {
    records.forEach(waiting::add);
    while (!waiting.isEmpty()) {
      var queue = queues.get(route.applyAsInt(waiting.peek()));
      if (queue.getQueue().remainingCapacity() == 0) break;
      var record = waiting.remove();
      unfinished
          .computeIfAbsent(new TopicPartition(record.topic(), record.partition()), each -> new TreeMap<>())
          .put(record.offset(), queue.submit(() -> handle(record)));
    }
    if (waiting.isEmpty()) consumer.resume(consumer.assignment());
    else consumer.pause(consumer.assignment());
    commitFinished();
  }

  void commitFinished() {
    var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
    unfinished.forEach((partition, own) -> {
      while (!own.isEmpty() && own.firstEntry().getValue().isDone())
        offsets.put(partition, new OffsetAndMetadata(own.pollFirstEntry().getKey() + 1));
    });
    if (!offsets.isEmpty()) consumer.commitAsync(offsets, null);
  }

  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    waiting.clear();
    for (var queue : queues) queue.getQueue().clear();
    for (var queue : queues) CompletableFuture.runAsync(() -> {}, queue).join();
    commitFinished();
    unfinished.clear();
  }

  static String sourceOf(ConsumerRecord<byte[], byte[]> record) {
    var header = record.headers().lastHeader("source");
    return header != null ? new String(header.value()) : record.topic() + " " + record.partition() + " " + record.offset();
  }

  void handle(ConsumerRecord<byte[], byte[]> record) {
    // Equal times would hide races.
    Utils.sleep(Math.floorMod(Utils.murmur2(sourceOf(record).getBytes()), 4));
    System.out.println(words[0] + " " + sourceOf(record));
  }
}
