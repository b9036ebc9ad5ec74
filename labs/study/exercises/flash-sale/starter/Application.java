package shop;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import redis.clients.jedis.JedisPooled;
import tools.jackson.databind.json.JsonMapper;

/** Flash sale: Redis holds the stock, Kafka takes the orders, and a consumer stores them. */
@SpringBootApplication
public class Application {
  record Order(String id, String item, String buyer) {}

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
    var stock = PREFIX + "stock:" + order.item();
    var buyers = PREFIX + "buyers:" + order.item();
    if (redis.sismember(buyers, order.buyer())) return;
    if (Long.parseLong(redis.get(stock)) <= 0) throw new Support.Conflict();
    redis.decr(stock);
    redis.sadd(buyers, order.buyer());
    kafka.send("orders", order.buyer(), body).join();
  }

  @KafkaListener(topics = "orders", groupId = "orders")
  void store(String body) {
    var order = json.readValue(body, Order.class);
    Support.retry(() -> database.update(
        "INSERT INTO orders VALUES (?, ?, ?) ON CONFLICT DO NOTHING", order.id(), order.item(), order.buyer()));
  }
}
