package rabbitinbox;

import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/**
 * Correct: exactly once.
 *
 * <p>The listener records the order id and the payment in one database transaction, and the container acknowledges the
 * message afterward. It requeues the message after a database error. A message that is not JSON is dead-lettered.
 */
@SpringBootApplication
public class RabbitInboxApplication {
  public static void main(String[] args) {
    SpringApplication.run(RabbitInboxApplication.class, args);
  }

  @Bean
  Queue orders() {
    return QueueBuilder.durable("orders").deadLetterExchange("").deadLetterRoutingKey("orders.dead").build();
  }

  @Bean
  Queue deadLetters() {
    return new Queue("orders.dead");
  }

  @Component
  public static class Billing {
    private final JdbcTemplate database;

    Billing(JdbcTemplate database) {
      this.database = database;
      database.execute("CREATE TABLE IF NOT EXISTS inbox (id text PRIMARY KEY)");
      database.execute("CREATE TABLE IF NOT EXISTS payments (id serial PRIMARY KEY, order_id text NOT NULL)");
    }

    @Transactional
    @RabbitListener(queues = "orders")
    public void onOrder(byte[] order) {
      var id = idOf(order);
      if (database.update("INSERT INTO inbox (id) VALUES (?) ON CONFLICT DO NOTHING", id) == 1) {
        database.update("INSERT INTO payments (order_id) VALUES (?)", id);
      }
    }

    private static Object idOf(byte[] order) {
      try {
        return JsonParserFactory.getJsonParser().parseMap(new String(order)).get("id");
      } catch (JsonParseException error) {
        throw new AmqpRejectAndDontRequeueException(error);
      }
    }
  }
}
