package questions.flashsale;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.transaction.support.TransactionTemplate;

record GivingBack(FlashSale sale, StringRedisTemplate redis, KafkaTemplate<String, String> kafka) {
  void buy(String buyer) {
    // #excerpt before
    if (!sale.reserve(buyer)) return; // one Lua script
    try {
      kafka.send("sale-orders", buyer, buyer).join();
    } catch (CompletionException unknown) {
      redis.opsForValue().increment("{sale}:stock");
    }
    // #end
  }
}

record FlashSale(
    StringRedisTemplate redis, KafkaTemplate<String, String> kafka, JdbcTemplate database, TransactionTemplate transaction) {
  // #excerpt after
  // KEYS: stock, buyers, pending
  static final RedisScript<Boolean> RESERVE = RedisScript.of("""
      if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
      if tonumber(redis.call('GET', KEYS[1]) or 0) <= 0 then return 0 end
      redis.call('DECR', KEYS[1])
      redis.call('SADD', KEYS[2], ARGV[1])
      redis.call('SADD', KEYS[3], ARGV[1])
      return 1""", Boolean.class);

  boolean reserve(String buyer) {
    return redis.execute(RESERVE, List.of("{sale}:stock", "{sale}:buyers", "{sale}:pending"), buyer);
  }

  void buy(String buyer) {
    if (reserve(buyer)) kafka.send("sale-orders", buyer, buyer);
  }

  void sweep() { // on a schedule
    for (var buyer : redis.opsForSet().members("{sale}:pending")) kafka.send("sale-orders", buyer, buyer);
  }

  @KafkaListener(topics = "sale-orders", groupId = "sale-orders")
  void place(String buyer) {
    transaction.executeWithoutResult(status -> {
      if (database.update("INSERT INTO sale_orders VALUES (?, 'placed') ON CONFLICT DO NOTHING", buyer) == 0)
        return;
      if (database.update("UPDATE sale_stock SET remaining = remaining - 1 WHERE remaining > 0") == 0)
        database.update("UPDATE sale_orders SET status = 'sold out' WHERE buyer = ?", buyer);
    });
    redis.opsForSet().remove("{sale}:pending", buyer);
  }
  // #end

  /** What the buyer polls. It reads Redis first, because the entry is cleared after the row is committed. */
  String result(String buyer) {
    if (redis.opsForSet().isMember("{sale}:pending", buyer)) return "queued";
    var rows = database.queryForList("SELECT status FROM sale_orders WHERE buyer = ?", String.class, buyer);
    return rows.isEmpty() ? "not reserved" : rows.get(0);
  }
}
