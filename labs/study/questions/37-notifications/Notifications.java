package questions.notifications;

import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.ExponentialBackOff;

/** Throws unless it is certain that the mail was accepted. */
interface Provider {
  void send(String mail, String idempotencyKey);

  default void send(String mail) {
    send(mail, null);
  }
}

class InvalidMailException extends RuntimeException {}

record FullSpeed(Provider provider) {
  // #excerpt before
  @KafkaListener(topics = "mail-urgent", groupId = "mail-urgent")
  @KafkaListener(topics = "mail-bulk", groupId = "mail-bulk")
  void send(String mail) {
    provider.send(mail);
  }
  // #end
}

@Component
record Notifications(Provider provider, StringRedisTemplate redis) {
  // #excerpt after
  @KafkaListener(topics = "mail-urgent", groupId = "mail-urgent")
  void urgent(ConsumerRecord<String, String> mail) {
    send(mail, Duration.ofMinutes(5));
  }

  @KafkaListener(topics = "mail-bulk", groupId = "mail-bulk", properties = "max.poll.records=10")
  void bulk(ConsumerRecord<String, String> mail) throws InterruptedException {
    // A one-token bucket for all workers: under 80 per second
    while (!redis.opsForValue().setIfAbsent("mail:bulk", "", Duration.ofMillis(13))) Thread.sleep(2);
    send(mail, Duration.ofHours(12)); // expires before its idempotency key
  }

  void send(ConsumerRecord<String, String> mail, Duration lifetime) {
    if (System.currentTimeMillis() - mail.timestamp() > lifetime.toMillis()) return;
    var idempotencyKey = new String(mail.headers().lastHeader("notification-id").value());
    provider.send(mail.value(), idempotencyKey);
  }

  @Bean
  static DefaultErrorHandler retryUntilExpiry(KafkaTemplate<String, String> kafka) {
    var backOff = new ExponentialBackOff(100, 1.5);
    backOff.setMaxInterval(1_000);
    backOff.setJitter(50);
    var handler = new DefaultErrorHandler(new DeadLetterPublishingRecoverer(kafka), backOff);
    handler.addNotRetryableExceptions(InvalidMailException.class);
    return handler;
  }
  // #end
}
