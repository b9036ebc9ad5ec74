package questions.consumeonce.mysql;

import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import questions.Check;

@Component
class Payments {
  private final JdbcTemplate database;

  Payments(JdbcTemplate database) {
    this.database = database;
    database.execute("CREATE TABLE processed (id VARBINARY(64) PRIMARY KEY)");
    database.execute("CREATE TABLE payments (id VARCHAR(64), cents INT)");
  }

  // #excerpt mysql
  // CREATE TABLE processed (id VARBINARY(64) PRIMARY KEY)
  @Transactional
  public void pay(String eventId, String orderId, int cents) {
    try {
      database.update("INSERT INTO processed VALUES (?)", eventId);
    } catch (DuplicateKeyException duplicate) {
      return;
    }
    database.update("INSERT INTO payments VALUES (?, ?)", orderId, cents);
  }
  // #end
}

/** Runs on MariaDB through Connector/J with its default settings. */
@Component
class MySqlCheck implements Check {
  private final Payments payments;
  private final JdbcTemplate database;

  MySqlCheck(Payments payments, JdbcTemplate database) {
    this.payments = payments;
    this.database = database;
  }

  @Bean
  static DataSource mariadb(@Value("${mariadb.port}") int port) {
    return new DriverManagerDataSource("jdbc:mysql://127.0.0.1:" + port + "/lab", "root", "");
  }

  private static boolean isRejected(Runnable payment) {
    try {
      payment.run();
      return false;
    } catch (DataIntegrityViolationException tooLong) {
      return true;
    }
  }

  @Override
  public void run() throws Exception {
    String tooLong = "x".repeat(64);
    // A failed payment rolls its id back, and an id that does not fit is an error.
    Check.eventually(true, () -> isRejected(() -> payments.pay("a", tooLong + "1", 2500)));
    Check.eventually(true, () -> isRejected(() -> payments.pay(tooLong + "1", "16", 2500)));
    for (int deliveries = 0; deliveries < 2; deliveries++) payments.pay("a", "17", 2500);
    payments.pay("A", "18", 2500);
    Check.eventually(List.of("17", "18"), () -> database.queryForList("SELECT id FROM payments ORDER BY id", String.class));

    // The pitfalls that the text names. Each list has the row counts of two inserts.
    database.execute("CREATE TABLE text_ids (id VARCHAR(64) PRIMARY KEY)");
    String upsert = "INSERT INTO text_ids VALUES (?) ON DUPLICATE KEY UPDATE id = id";
    String ignore = "INSERT IGNORE INTO text_ids VALUES (?)";
    var counts = List.of(
        List.of(database.update(upsert, "same"), database.update(upsert, "same")),
        List.of(database.update(ignore, tooLong + "1"), database.update(ignore, tooLong + "2")),
        List.of(database.update(ignore, "a"), database.update(ignore, "A")));
    Check.eventually(List.of(List.of(1, 1), List.of(1, 0), List.of(1, 0)), () -> counts);
  }
}
