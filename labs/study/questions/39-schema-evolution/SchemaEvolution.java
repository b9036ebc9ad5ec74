package questions.schemaevolution;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.SchemaBuilder.FieldAssembler;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.message.BinaryMessageDecoder;
import org.apache.avro.message.BinaryMessageEncoder;
import org.apache.avro.message.SchemaStore;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.serialization.ByteBufferSerializer;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.stereotype.Component;
import questions.Check;

/**
 * A rename loses the discount in both directions, and a second field keeps it. Avro's single-object encoding and its
 * schema store take the place of a registry.
 */
@Component
class SchemaEvolutionCheck implements Check {
  private final Schema original = order().name("discount").type().intType().intDefault(0).endRecord();

  // #excerpt before
  Schema renamed = order().name("rebate").type().intType().intDefault(0).endRecord();
  // #end

  // #excerpt after
  Schema expanded = order().name("discount").type().intType().intDefault(0)
      .optionalInt("rebate") // Nullable, with the default null. Producers write both.
      .endRecord();
  // #end

  private final SchemaStore.Cache registry = new SchemaStore.Cache();
  private final KafkaTemplate<String, Object> kafka;
  private final List<byte[]> received = new CopyOnWriteArrayList<>();

  SchemaEvolutionCheck(ProducerFactory<String, Object> producers) {
    kafka = new KafkaTemplate<>(producers, Map.of("value.serializer", ByteBufferSerializer.class));
  }

  @Bean
  static NewTopic avroOrders() {
    return new NewTopic("avro-orders", 1, (short) 1);
  }

  @KafkaListener(
      topics = "avro-orders",
      groupId = "avro-billing",
      properties = "value.deserializer=org.apache.kafka.common.serialization.ByteArrayDeserializer")
  void receive(byte[] order) {
    received.add(order);
  }

  private static FieldAssembler<Schema> order() {
    return SchemaBuilder.record("Order").fields().requiredInt("amount");
  }

  private int charge(Schema consumer, byte[] value) throws IOException {
    var order = new BinaryMessageDecoder<GenericRecord>(GenericData.get(), consumer, registry).decode(value);
    Object rebate = order.hasField("rebate") ? order.get("rebate") : null;
    return (int) order.get("amount") - (int) (rebate == null ? order.get("discount") : rebate);
  }

  @Override
  public void run() throws Exception {
    for (Schema schema : List.of(original, renamed, expanded)) {
      registry.addSchema(schema);
      var order = new GenericData.Record(schema);
      for (var field : schema.getFields()) order.put(field.name(), field.name().equals("amount") ? 100 : 20);
      kafka.send("avro-orders", new BinaryMessageEncoder<GenericRecord>(GenericData.get(), schema).encode(order)).get();
    }
    Check.eventually(3, received::size);
    var afterRename = List.of(charge(original, received.get(1)), charge(renamed, received.get(0)));
    var afterExpansion = List.of(charge(original, received.get(2)), charge(expanded, received.get(0)));
    Check.eventually(List.of(100, 100), () -> afterRename);
    Check.eventually(List.of(80, 80), () -> afterExpansion);
  }
}
