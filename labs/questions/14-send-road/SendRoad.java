package questions.sendroad;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;
import questions.Check;

@Component
class Parcels {
  private final KafkaTemplate<String, String> kafka;
  final Queue<String> failed = new ConcurrentLinkedQueue<>();

  Parcels(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  // #excerpt before
  void sendOneByOne(List<String> parcels) throws Exception {
    for (String parcel : parcels) kafka.send("post", parcel).get();
  }
  // #end

  // #excerpt after
  void send(List<String> parcels) {
    for (String parcel : parcels) {
      kafka.send("post", parcel).whenComplete((sent, error) -> {
        if (error != null) failed.add(parcel); // to be sent again, or looked at
      });
    }
    kafka.flush();
  }
  // #end
}

/** Both ways deliver each parcel, and a record that no broker takes is heard of. */
@Component
class SendRoadCheck implements Check {
  private final Parcels parcels;
  private final AtomicInteger arrived = new AtomicInteger();

  SendRoadCheck(Parcels parcels) {
    this.parcels = parcels;
  }

  @Bean
  static NewTopic parcelTopic() {
    return new NewTopic("post", 1, (short) 1).configs(Map.of("max.message.bytes", "1000"));
  }

  @KafkaListener(topics = "post", groupId = "post-office")
  void arrive(String parcel) {
    arrived.incrementAndGet();
  }

  @Override
  public void run() throws Exception {
    parcels.sendOneByOne(List.of("1", "2"));
    parcels.send(List.of("3", "4", "5"));
    Check.eventually(5, arrived::get);
    parcels.send(List.of("x".repeat(10_000)));
    Check.eventually(1, parcels.failed::size);
  }
}
