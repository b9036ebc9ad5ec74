package questions.cachesync;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;
import questions.Outage;
import questions.RedisClient;

/** A table whose reads return only after `duringRead` has run. */
@Component
class SlowProducts implements Products {
  private final JdbcTemplate database;
  Check duringRead = () -> {};

  SlowProducts(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE cached_products (id VARCHAR PRIMARY KEY, version BIGINT, price VARCHAR, deleted BOOLEAN)");
    // Version 10 follows version 9 as a number, but not as a string.
    for (var id : List.of("aside", "updated", "deleted", "unchanged"))
      database.update("INSERT INTO cached_products VALUES (?, 9, '100', FALSE)", id);
  }

  String eventOf(String id) {
    return database.queryForObject(
        "SELECT concat_ws(',', id, version, price, deleted) FROM cached_products WHERE id = ?", String.class, id);
  }

  @Override
  public Product select(String id) {
    var row = Product.parse(eventOf(id));
    try {
      duringRead.run();
    } catch (Exception problem) {
      throw new IllegalStateException(problem);
    }
    return row;
  }

  @Override
  public void commit(String id, String price) {
    database.update("UPDATE cached_products SET price = ?, version = version + 1 WHERE id = ?", price, id);
  }

  void delete(String id) {
    database.update("UPDATE cached_products SET deleted = TRUE, version = version + 1 WHERE id = ?", id);
  }
}

/** A slow reader leaves the old price with cache-aside. With versions it undoes neither an update nor a delete. */
@Component
@Import(RedisClient.class)
record CacheSyncCheck(VersionedCache cache, SlowProducts products, StringRedisTemplate redis, KafkaTemplate<String, String> kafka)
    implements Check {
  @Bean
  static NewTopic productChanges() {
    return new NewTopic("product-changes", 1, (short) 1);
  }

  /** The first change event meets an outage. */
  @Bean
  @Primary
  static StringRedisTemplate failingRedis(RedisConnectionFactory connections) {
    var outage = new Outage();
    return new StringRedisTemplate(connections) {
      @Override
      public <T> T execute(RedisScript<T> script, List<String> keys, Object... arguments) {
        outage.call();
        return super.execute(script, keys, arguments);
      }
    };
  }

  private Object cached(String id) {
    return redis.opsForHash().get("product:" + id, "price");
  }

  private void fillDuring(String id, Runnable change, String expected) {
    products.duringRead = () -> {
      change.run();
      kafka.send("product-changes", id, products.eventOf(id)).join();
      Check.eventually(expected, () -> cached(id));
    };
    cache.fill(id);
  }

  @Override
  public void run() throws Exception {
    var aside = new CacheAside(redis, products);
    products.duringRead = () -> aside.change("aside", "120");
    aside.fill("aside");
    Check.eventually("100", () -> redis.opsForValue().get("product:aside"));

    fillDuring("updated", () -> products.commit("updated", "120"), "120");
    fillDuring("deleted", () -> products.delete("deleted"), "tombstone");
    products.duringRead = () -> {};
    cache.fill("unchanged");
    Check.eventually(
        List.of("120", "tombstone", "100"), () -> Stream.of("updated", "deleted", "unchanged").map(this::cached).toList());
    Check.eventually(true, () -> redis.getExpire("product:deleted") > 0);
  }
}
