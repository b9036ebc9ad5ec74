package questions.lost;

import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

/** What breaks is compiled only: without `@Component` nobody listens. */
class Before {
  private ExecutorService workers;
  private JdbcTemplate database;

  // #excerpt before
  @KafkaListener(topics = "parcels", groupId = "shipping")
  void ship(String parcel) {
    workers.submit(() -> database.update("INSERT INTO shipped VALUES (?)", parcel));
  } // Spring commits the offset now. The work is still in memory.
  // #end
}

@Component
class Shipping {
  private final JdbcTemplate database;

  Shipping(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE shipped (parcel VARCHAR)");
  }

  // #excerpt after
  @KafkaListener(topics = "parcels", groupId = "shipping")
  void ship(String parcel) {
    database.update("INSERT INTO shipped VALUES (?)", parcel);
  } // Spring commits the offset now. The work is done.
  // #end
}

/** What was sent is shipped. */
@Component
class LostCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final JdbcTemplate database;

  LostCheck(KafkaTemplate<String, String> kafka, JdbcTemplate database) {
    this.kafka = kafka;
    this.database = database;
  }

  @Bean
  static NewTopic parcels() {
    return new NewTopic("parcels", 1, (short) 1);
  }

  @Override
  public void run() throws Exception {
    for (String parcel : new String[] {"p1", "p2"}) kafka.send("parcels", parcel).get();
    Check.eventually(2, () -> database.queryForObject("SELECT count(DISTINCT parcel) FROM shipped", Integer.class));
  }
}
