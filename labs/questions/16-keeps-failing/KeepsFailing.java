package questions.keepsfailing;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

/** The card company, which refuses one trip until somebody has repaired that. */
@Component
class Card {
  final List<String> charged = new CopyOnWriteArrayList<>();
  volatile String refused = "trip 1";

  void charge(String trip) {
    if (trip.equals(refused)) throw new IllegalStateException(trip + " cannot be charged");
    charged.add(trip);
  }
}

/** What breaks is compiled only: without `@Component` nobody listens. */
class Later {
  private Card card;

  // #excerpt before
  @RetryableTopic(attempts = "3") // then the dead letter topic
  @KafkaListener(topics = "trips", groupId = "charging")
  void charge(ConsumerRecord<String, String> trip) {
    card.charge(trip.value());
  }
  // #end
}

@Component
class Charging {
  private final Card card;
  private final Parked parked;

  Charging(Card card, Parked parked) {
    this.card = card;
    this.parked = parked;
  }

  // #excerpt after
  @KafkaListener(topics = "trips", groupId = "charging")
  void charge(ConsumerRecord<String, String> trip) {
    try {
      if (parked.has(trip.key())) parked.add(trip);
      else card.charge(trip.value());
    } catch (IllegalStateException refused) {
      parked.add(trip);
    }
  }
  // #end

  /** From time to time: the first of each customer, and the next one when that is done. */
  void tryAgain() {
    for (Parked.Row row : parked.oldest()) {
      try {
        card.charge(row.trip());
        parked.remove(row);
      } catch (IllegalStateException refused) {
        // It stays where it is, and so does its customer.
      }
    }
  }
}

@Component
class Parked {
  record Row(long place, String trip) {}

  private final JdbcTemplate database;

  Parked(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE parked (place BIGINT PRIMARY KEY, customer VARCHAR, trip VARCHAR)");
  }

  boolean has(String customer) {
    return count("WHERE customer = ?", customer) > 0;
  }

  void add(ConsumerRecord<String, String> trip) {
    database.update("INSERT INTO parked VALUES (?, ?, ?) ON CONFLICT DO NOTHING", trip.offset(), trip.key(), trip.value());
  }

  List<Row> oldest() {
    String first = "SELECT place, trip FROM parked WHERE place IN (SELECT min(place) FROM parked GROUP BY customer)";
    return database.query(first, (row, at) -> new Row(row.getLong(1), row.getString(2)));
  }

  void remove(Row row) {
    database.update("DELETE FROM parked WHERE place = ?", row.place());
  }

  int count(String where, Object... given) {
    return database.queryForObject("SELECT count(*) FROM parked " + where, Integer.class, given);
  }
}

/** While trip 1 is refused the other customer is charged, and trip 3 waits behind it; then both are charged in their order. */
@Component
class KeepsFailingCheck implements Check {
  private final KafkaTemplate<String, String> kafka;
  private final Card card;
  private final Parked parked;
  private final Charging charging;

  KeepsFailingCheck(KafkaTemplate<String, String> kafka, Card card, Parked parked, Charging charging) {
    this.kafka = kafka;
    this.card = card;
    this.parked = parked;
    this.charging = charging;
  }

  @Bean
  static NewTopic trips() {
    return new NewTopic("trips", 1, (short) 1);
  }

  @Override
  public void run() throws Exception {
    kafka.send("trips", "customer A", "trip 1").get();
    kafka.send("trips", "customer B", "trip 2").get();
    kafka.send("trips", "customer A", "trip 3").get();
    Check.eventually(2, () -> parked.count(""));
    Check.eventually(List.of("trip 2"), () -> card.charged);
    charging.tryAgain();
    Check.eventually(2, () -> parked.count(""));
    card.refused = "none";
    charging.tryAgain();
    charging.tryAgain();
    Check.eventually(List.of("trip 2", "trip 1", "trip 3"), () -> card.charged);
    Check.eventually(0, () -> parked.count(""));
  }
}
