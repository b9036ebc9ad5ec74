import java.util.HashMap;
import java.util.Map;

/** The generation and the committed offsets of each consumer group, kept as a log of changes. */
final class Groups {
  private final Map<String, Long> values = new HashMap<>();

  Groups() {
    // The last entry of a key wins, as in a compacted topic.
    for (var entry : Entries.recover("groups")) {
      values.put(entry.json().getString("key"), entry.json().getLong("value"));
    }
  }

  long join(String group) {
    long generation = values.getOrDefault("generation " + group, 0L) + 1;
    put("generation " + group, generation);
    return generation;
  }

  /** Returns false if the generation is not the group's newest. */
  boolean commit(String group, long generation, int partition, long offset) {
    Long newest = values.get("generation " + group);
    if (newest == null || generation != newest) return false;
    put("offset " + partition + " " + group, offset);
    return true;
  }

  long committed(String group, int partition) {
    return values.getOrDefault("offset " + partition + " " + group, -1L);
  }

  private void put(String key, long value) {
    Entries.append("groups", Map.of("key", key, "value", value));
    Machine.disk.fsync("groups");
    values.put(key, value);
  }
}
