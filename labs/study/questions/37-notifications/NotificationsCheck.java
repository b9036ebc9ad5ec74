package questions.notifications;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaAdmin.NewTopics;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;
import questions.Outage;
import questions.RedisClient;

/** A code overtakes a campaign that has no token, and each valid mail is sent once despite an outage and timeouts. */
@Component
@Import(RedisClient.class)
record NotificationsCheck(Provider provider, StringRedisTemplate redis, KafkaTemplate<String, String> kafka) implements Check {
  static final List<String> SENT = new CopyOnWriteArrayList<>();
  static final List<String> DEAD = new CopyOnWriteArrayList<>();

  @Bean
  static NewTopics mailTopics() {
    var names = Stream.of("mail-urgent", "mail-bulk", "mail-urgent-dlt", "mail-bulk-dlt");
    return new NewTopics(names.map(name -> new NewTopic(name, 1, (short) 1)).toArray(NewTopic[]::new));
  }

  @Bean
  static Provider stubProvider() {
    Set<String> keys = ConcurrentHashMap.newKeySet();
    var lostRequests = new Outage();
    var lostResponses = new Outage(2);
    return (mail, key) -> {
      if (mail.equals("invalid")) throw new InvalidMailException();
      if (mail.equals("code")) lostRequests.call();
      if (key == null || keys.add(key)) SENT.add(mail);
      if (mail.equals("ad-1")) lostResponses.call();
    };
  }

  @KafkaListener(topics = {"mail-urgent-dlt", "mail-bulk-dlt"}, groupId = "mail-dead")
  void dead(String mail) {
    DEAD.add(mail);
  }

  void queue(String topic, String mail, Duration age) {
    var record = new ProducerRecord<>(topic, null, System.currentTimeMillis() - age.toMillis(), "ann", mail);
    record.headers().add("notification-id", mail.getBytes());
    kafka.send(record).join();
  }

  @Override
  public void run() throws Exception {
    redis.opsForValue().set("mail:bulk", "held"); // It does not expire, so the order is independent of timing.
    for (var mail : List.of("ad-1", "invalid", "ad-1", "ad-2")) queue("mail-bulk", mail, Duration.ZERO);
    queue("mail-urgent", "expired code", Duration.ofMinutes(6));
    queue("mail-urgent", "code", Duration.ZERO);
    Check.eventually(List.of("code"), () -> SENT);

    // The version without a cap and a key ignores the bucket, and sends a redelivered mail again.
    for (int delivery = 0; delivery < 2; delivery++) new FullSpeed(provider).send("ad-0");
    redis.delete("mail:bulk");
    Check.eventually(List.of("code", "ad-0", "ad-0", "ad-1", "ad-2"), () -> SENT);
    Check.eventually(List.of("invalid"), () -> DEAD);
  }
}
