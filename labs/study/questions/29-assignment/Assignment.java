package questions.assignment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.springframework.stereotype.Component;
import questions.Check;

/** Kafka's own assignors produce the rows of the worked example, and the partitioner isolates its tenant. */
@Component
class AssignmentCheck implements Check {
  // #excerpt partitioner
  public static class TenantPartitioner implements Partitioner {
    public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, Cluster cluster) {
      int last = cluster.partitionCountForTopic(topic) - 1;
      return "big-tenant".equals(key) ? last : Utils.toPositive(Utils.murmur2(keyBytes)) % last;
    }

    public void configure(Map<String, ?> configs) {}

    public void close() {}
  }
  // #end

  private static final Node[] BROKERS = {new Node(1, "localhost", 9092)};
  private static final Cluster CLUSTER = new Cluster("example", List.of(BROKERS),
      IntStream.range(0, 7).mapToObj(at -> new PartitionInfo("orders", at, BROKERS[0], BROKERS, BROKERS)).toList(),
      Set.of(), Set.of());

  /** The assignments before and after A leaves, as the table prints them. */
  private static String rowOf(ConsumerPartitionAssignor assignor) {
    Map<String, List<TopicPartition>> owned = new HashMap<>();
    List<String> cells = new ArrayList<>();
    for (List<String> members : List.of(List.of("A", "B", "C"), List.of("B", "C"))) {
      var group = members.stream().collect(Collectors.toMap(member -> member, member ->
          new Subscription(List.of("orders"), null, owned.getOrDefault(member, List.of()), 1, Optional.empty())));
      assignor.assign(CLUSTER, new GroupSubscription(group)).groupAssignment()
          .forEach((member, assignment) -> owned.put(member, assignment.partitions()));
      cells.add(members.stream()
          .map(member -> member + ":" + owned.get(member).stream().map(each -> "" + each.partition()).sorted()
              .collect(Collectors.joining(",")))
          .collect(Collectors.joining(" ")));
    }
    return String.join(" | ", cells);
  }

  private static int partitionOf(String key) {
    return new TenantPartitioner().partition("orders", key, key.getBytes(UTF_8), null, null, CLUSTER);
  }

  @Override
  public void run() throws Exception {
    Check.eventually("A:0,1,2 B:3,4 C:5,6 | B:0,1,2,3 C:4,5,6", () -> rowOf(new RangeAssignor()));
    Check.eventually("A:0,3,6 B:1,4 C:2,5 | B:0,2,4,6 C:1,3,5", () -> rowOf(new RoundRobinAssignor()));
    Check.eventually("A:0,3,6 B:1,4 C:2,5 | B:0,1,4,6 C:2,3,5", () -> rowOf(new CooperativeStickyAssignor()));
    Check.eventually(6, () -> partitionOf("big-tenant"));
    Check.eventually(Set.of(0, 1, 2, 3, 4, 5),
        () -> IntStream.range(0, 100).mapToObj(at -> partitionOf("tenant " + at)).collect(Collectors.toSet()));
  }
}
