package billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** A listener that loses its group membership before its commit gets the record again. Run it with `mvn test`. */
@SpringBootTest(properties = "spring.kafka.consumer.auto-offset-reset=earliest")
class RedeliveryTest {
  static final Duration TIMEOUT = Duration.ofSeconds(60);
  /** Kept open, because the broker exits when its stdin closes, at the latest with this JVM. */
  static Process broker;
  static String control;
  static final List<String> charged = new CopyOnWriteArrayList<>();

  @SpringBootApplication
  static class Billing {
    @KafkaListener(topics = "orders", groupId = "billing")
    void charge(String order) {
      charged.add(order);
    }
  }

  @DynamicPropertySource
  static void startKafka(DynamicPropertyRegistry properties) throws IOException {
    var mqlab = System.getenv().getOrDefault("MQLAB", "mqlab");
    broker = new ProcessBuilder(mqlab, "broker", "--temporary", "--topic", "orders", "--control-port", "0")
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
    // ready HOST:PORT control=URL
    var ready = broker.inputReader().lines().filter(line -> line.startsWith("ready ")).findFirst().get().split(" ");
    properties.add("spring.kafka.bootstrap-servers", () -> ready[1]);
    control = ready[2].substring("control=".length());
  }

  @Test
  void aRebalanceBeforeTheCommitChargesTwice(@Autowired KafkaTemplate<String, String> kafka) throws Exception {
    call("POST", "/rules", """
        {"api": "OffsetCommit", "group": "billing", "action": "hold"}""");
    kafka.send("orders", "order-1").get();
    await().atMost(TIMEOUT).until(() -> call("GET", "/rules/1", "").contains("\"fired\":1"));

    call("POST", "/groups/billing/evict", "");
    call("POST", "/rules/1/release", "");

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(charged).containsExactly("order-1", "order-1"));
  }

  static String call(String method, String path, String json) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(control + path))
        .method(method, HttpRequest.BodyPublishers.ofString(json));
    var response = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
    return response.body();
  }
}
