package questions.security;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.stereotype.Component;
import questions.Check;

/** Both settings deliver a payment. With TLS, a wrong password and a broker from another CA are both rejected. */
@Component
class SecurityCheck implements Check {
  private final ProducerFactory<String, String> producers;
  private final KafkaAdmin cluster;
  private final Environment environment;

  SecurityCheck(ProducerFactory<String, String> producers, KafkaAdmin cluster, Environment environment) {
    this.producers = producers;
    this.cluster = cluster;
    this.environment = environment;
  }

  @Bean
  static NewTopic securedPayments() {
    return new NewTopic("secured-payments", 1, (short) 1);
  }

  private KafkaTemplate<String, String> authenticated(Map<String, Object> scram) {
    // #excerpt before
    var settings = new HashMap<>(scram); // sasl.mechanism and sasl.jaas.config
    settings.put("security.protocol", "SASL_PLAINTEXT");
    // #end
    settings.put("bootstrap.servers", environment.getProperty("listener.sasl"));
    return new KafkaTemplate<>(producers, settings);
  }

  private KafkaTemplate<String, String> encrypted(Map<String, Object> scram, String caPem) {
    // #excerpt after
    var settings = new HashMap<>(scram);
    settings.put("security.protocol", "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", caPem);
    // #end
    settings.put("bootstrap.servers", environment.getProperty("listener.tls"));
    return new KafkaTemplate<>(producers, settings);
  }

  private static Map<String, Object> scram(String password) {
    String jaas = ScramLoginModule.class.getName() + " required username=\"shop\" password=\"" + password + "\";";
    return Map.of("sasl.mechanism", "SCRAM-SHA-512", "sasl.jaas.config", jaas);
  }

  private static void expect(String expected, KafkaTemplate<String, String> kafka) {
    String outcome = "acknowledged";
    try {
      kafka.send("secured-payments", "order-17 paid").get();
    } catch (Exception error) {
      outcome = error + " " + error.getCause();
    } finally {
      kafka.destroy();
    }
    if (!outcome.contains(expected)) throw new AssertionError("expected " + expected + ", got " + outcome);
  }

  @Override
  public void run() throws Exception {
    String password = UUID.randomUUID().toString();
    try (Admin admin = Admin.create(cluster.getConfigurationProperties())) {
      var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      var shop = new UserScramCredentialUpsertion("shop", credential, password);
      admin.alterUserScramCredentials(List.of(shop)).all().get();
    }
    String caPem = environment.getProperty("ca.trusted");
    expect("acknowledged", authenticated(scram(password)));
    expect("acknowledged", encrypted(scram(password), caPem));
    expect("SaslAuthenticationException", encrypted(scram("wrong"), caPem));
    expect("SslAuthenticationException", encrypted(scram(password), environment.getProperty("ca.other")));
  }
}
