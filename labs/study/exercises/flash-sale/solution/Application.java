package shop;

import java.io.IOException;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import redis.clients.jedis.JedisPooled;
import tools.jackson.databind.json.JsonMapper;

/** Flash sale: Redis holds the stock, Kafka takes the orders, and a consumer stores them. */
@EnableScheduling
@SpringBootApplication
public class Application {
  record Order(String id, String item, String buyer) {}

  // One atomic step checks, reserves, and records that an order is due. Running it again changes nothing.
  private static final String RESERVE = """
      if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
      if tonumber(redis.call('GET', KEYS[1]) or 0) <= 0 then return 0 end
      redis.call('DECR', KEYS[1])
      redis.call('SADD', KEYS[2], ARGV[1])
      redis.call('SADD', KEYS[3], ARGV[2])
      return 1""";
  private static final String PREFIX = System.getenv("REDIS_PREFIX");

  private final JsonMapper json = new JsonMapper();
  private final JedisPooled redis = new JedisPooled(System.getenv("REDIS_URL"));
  private final JdbcTemplate database;
  private final KafkaTemplate<String, String> kafka;

  Application(JdbcTemplate database, KafkaTemplate<String, String> kafka) {
    this.database = database;
    this.kafka = kafka;
    database.execute("CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, item TEXT, buyer TEXT)");
  }

  public static void main(String[] args) throws IOException {
    Support.serve(SpringApplication.run(Application.class, args).getBean(Application.class)::buy);
  }

  void buy(String body) {
    var order = json.readValue(body, Order.class);
    var keys = List.of(PREFIX + "stock:" + order.item(), PREFIX + "buyers:" + order.item(), PREFIX + "pending");
    if (redis.eval(RESERVE, keys, List.of(order.buyer(), body)).equals(0L)) throw new Support.Conflict();
  }

  // An order stays pending until Kafka has acknowledged it. A failed send may have arrived, so no stock is returned.
  @Scheduled(fixedDelay = 100)
  void relay() {
    for (var body : redis.srandmember(PREFIX + "pending", 100)) {
      kafka.send("orders", json.readValue(body, Order.class).buyer(), body).join();
      redis.srem(PREFIX + "pending", body);
    }
  }

  @KafkaListener(topics = "orders", groupId = "orders")
  void store(String body) {
    var order = json.readValue(body, Order.class);
    Support.retry(() -> database.update(
        "INSERT INTO orders VALUES (?, ?, ?) ON CONFLICT DO NOTHING", order.id(), order.item(), order.buyer()));
  }
}
