package questions.flashsale;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.TimeoutException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.support.SendResult;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;
import questions.Check;
import questions.Outage;
import questions.RedisClient;

/** Two items are sold to two buyers, despite a crash, a database outage, duplicates and an item wrongly given back. */
@Component
@Import(RedisClient.class)
record FlashSaleCheck(FlashSale sale, StringRedisTemplate redis, KafkaTemplate<String, String> kafka, JdbcTemplate database)
    implements Check {
  FlashSaleCheck {
    database.execute("CREATE TABLE sale_orders (buyer VARCHAR PRIMARY KEY, status VARCHAR)");
    database.execute("CREATE TABLE sale_stock AS SELECT 2 AS remaining");
  }

  @Bean
  static NewTopic saleOrders() {
    return new NewTopic("sale-orders", 1, (short) 1);
  }

  @Bean
  static FlashSale sale(
      StringRedisTemplate redis, KafkaTemplate<String, String> kafka, DataSource source, TransactionTemplate transaction) {
    return new FlashSale(redis, kafka, Outage.ofUpdates(source, "INSERT INTO sale_orders"), transaction);
  }

  @Override
  public void run() throws Exception {
    redis.opsForValue().set("{sale}:stock", "2");
    sale.reserve("ann"); // The shop crashes before the send.
    sale.reserve("ann");
    Check.eventually(List.of("queued", "1"), () -> List.of(sale.result("ann"), redis.opsForValue().get("{sale}:stock")));
    // The listener skips the first message, because the outage outlasts its retries. The sweeper also sends duplicates.
    Check.eventually("placed", () -> {
      sale.sweep();
      return sale.result("ann");
    });

    var unacknowledged = new KafkaTemplate<String, String>(kafka.getProducerFactory()) {
      @Override
      public CompletableFuture<SendResult<String, String>> send(String topic, String key, String value) {
        super.send(topic, key, value).join();
        return CompletableFuture.failedFuture(new TimeoutException("The acknowledgement was lost"));
      }
    };
    kafka.send("sale-orders", "ann", "ann").join();
    new GivingBack(sale, redis, unacknowledged).buy("bob");
    sale.buy("cy"); // Redis admits a third buyer, and the database rejects the order.
    sale.buy("dee");
    Check.eventually(List.of(true, false), () -> List.of(sale.reserve("ann"), sale.reserve("dee")));
    Check.eventually(
        List.of("placed", "placed", "sold out", "not reserved"),
        () -> Stream.of("ann", "bob", "cy", "dee").map(sale::result).toList());
    Check.eventually(0, () -> database.queryForObject("SELECT remaining FROM sale_stock", Integer.class));
  }
}
