import java.util.HashMap;
import java.util.Map;

public class Broker {
  private final Map<Integer, Partition> partitions = new HashMap<>();
  private long retention;
  private Groups groups;

  public static void main(String[] args) {
    Machine.run(Broker.class);
  }

  void recover(Json event) {
    retention = event.getLong("retention");
    groups = new Groups();
  }

  /** A partition is created or recovered on its first use. */
  private Partition partition(int number) {
    if (!partitions.containsKey(number)) partitions.put(number, new Partition(new Log(number, retention)));
    return partitions.get(number);
  }

  void produce(Json request) {
    partition(request.getInt("partition")).produce(request);
  }

  void fetch(Json request) {
    partition(request.getInt("partition")).fetch(request);
  }

  void route(Json request) {
    // A String has the same hash code in every process. It can be negative, and % would keep the sign.
    int partition = Math.floorMod(request.getString("key").hashCode(), request.getInt("partitions"));
    Machine.reply(request, Map.of("partition", partition));
  }

  void join(Json request) {
    Machine.reply(request, Map.of("generation", groups.join(request.getString("group"))));
  }

  void commit(Json request) {
    String group = request.getString("group");
    long generation = request.getLong("generation");
    boolean isStored = groups.commit(group, generation, request.getInt("partition"), request.getLong("offset"));
    Machine.reply(request, isStored ? Map.of() : Map.of("error", "ILLEGAL_GENERATION"));
  }

  void committed(Json request) {
    Machine.reply(request, Map.of("offset", groups.committed(request.getString("group"), request.getInt("partition"))));
  }
}
