package questions.cachesync;

import static org.springframework.util.backoff.FixedBackOff.UNLIMITED_ATTEMPTS;

import java.time.Duration;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;

/** A row, and also its change event. */
record Product(String id, long version, String price, boolean deleted) {
  static Product parse(String event) {
    var fields = event.split(",");
    return new Product(fields[0], Long.parseLong(fields[1]), fields[2], Boolean.parseBoolean(fields[3]));
  }
}

interface Products {
  Product select(String id);

  void commit(String id, String price);
}

record CacheAside(StringRedisTemplate redis, Products database) {
  // #excerpt before
  void fill(String id) { // after a miss
    redis.opsForValue().set("product:" + id, database.select(id).price(), Duration.ofHours(1));
  }

  void change(String id, String price) {
    database.commit(id, price);
    redis.delete("product:" + id);
  }
  // #end
}

@Component
record VersionedCache(StringRedisTemplate redis, Products database) {
  // #excerpt after
  static final RedisScript<Boolean> SET_IF_NEWER = RedisScript.of("""
      if tonumber(redis.call('HGET', KEYS[1], 'version') or -1) >= tonumber(ARGV[1]) then return 0 end
      redis.call('HSET', KEYS[1], 'version', ARGV[1], 'price', ARGV[2])
      return redis.call('EXPIRE', KEYS[1], 3600)""", Boolean.class);

  void setIfNewer(Product row) {
    var price = row.deleted() ? "tombstone" : row.price();
    redis.execute(SET_IF_NEWER, List.of("product:" + row.id()), Long.toString(row.version()), price);
  }

  void fill(String id) {
    setIfNewer(database.select(id));
  }

  @KafkaListener(topics = "product-changes", groupId = "product-cache")
  void apply(String event) {
    setIfNewer(Product.parse(event));
  }

  @Bean
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, UNLIMITED_ATTEMPTS));
  }
  // #end
}
