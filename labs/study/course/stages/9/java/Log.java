import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A log of batches. Each segment is named after its base offset, and gets an index file when it is full.
 * Only the last segment can be torn, because a segment is durable before the next one is created.
 */
final class Log {
  record EpochEnd(long epoch, long end) {}

  private record Recent(long sequence, long next, long offset) {}

  private final String prefix;
  private final long retention;
  private final long segmentRecords;
  private TreeSet<Long> bases;
  /** The byte position of each batch of the last segment, and of its end, by offset. */
  private TreeMap<Long, Long> index;
  /** The last five batches of each producer. */
  private Map<String, List<Recent>> producers;
  /** The offset of the first batch of each leader epoch. */
  private TreeMap<Long, Long> epochs;
  private long flushed;

  Log(int partition, long retention) {
    this.prefix = partition + "-";
    this.retention = retention;
    this.segmentRecords = Math.min(retention / 4, 10_000);
    recover();
  }

  private void recover() {
    bases = new TreeSet<>();
    for (String name : Machine.disk.list().keySet()) {
      if (name.startsWith(prefix) && name.endsWith(".log")) bases.add(baseOf(name));
    }
    if (bases.isEmpty()) bases.add(0L);
    index = new TreeMap<>(Map.of(bases.last(), 0L));
    producers = new HashMap<>();
    epochs = new TreeMap<>(Map.of(0L, 0L));
    if (bases.last() > 0) restore(load(file(bases.last(), "snapshot")));
    for (var entry : Entries.recover(activeFile())) apply(Batch.fromJson(entry.json()), entry.size());
    flushed = end();
  }

  private void restore(Json snapshot) {
    Json saved = snapshot.get("producers");
    for (String producer : saved.names()) {
      for (Json each : saved.get(producer).elements()) {
        remember(producer, new Recent(each.getLong("sequence"), each.getLong("next"), each.getLong("offset")));
      }
    }
    if (snapshot.has("epochs")) epochs = toLongMap(snapshot.get("epochs"));
  }

  long start() {
    return bases.first();
  }

  long end() {
    return index.lastKey();
  }

  long flushed() {
    return flushed;
  }

  /** The batch must start at the end of the log. */
  void append(Batch batch) {
    if (end() - bases.last() >= segmentRecords) roll();
    apply(batch, Entries.append(activeFile(), batch));
  }

  private void apply(Batch batch, int size) {
    index.put(end() + batch.count(), index.get(end()) + size);
    if (batch.epoch() > lastEpoch()) epochs.put(batch.epoch(), batch.offset());
    if (batch.producer() == null) return;
    remember(batch.producer(), new Recent(batch.sequence(), batch.sequence() + batch.count(), batch.offset()));
  }

  private void remember(String producer, Recent batch) {
    producers.putIfAbsent(producer, new ArrayList<>());
    List<Recent> recent = producers.get(producer);
    recent.add(batch);
    if (recent.size() > 5) recent.remove(0);
  }

  /** If the batch is a retry, returns the offset of its original. */
  OptionalLong originalOffset(Batch batch) {
    for (Recent each : producers.getOrDefault(batch.producer(), List.of())) {
      if (each.sequence() == batch.sequence()) return OptionalLong.of(each.offset());
    }
    return OptionalLong.empty();
  }

  boolean isInSequence(Batch batch) {
    if (batch.producer() == null) return true;
    List<Recent> recent = producers.get(batch.producer());
    return batch.sequence() == (recent == null ? 0 : recent.get(recent.size() - 1).next());
  }

  long lastEpoch() {
    return epochs.lastKey();
  }

  /** The newest epoch in this log that is not above the given one, and the offset at which it ends. */
  EpochEnd endOf(long epoch) {
    var next = epochs.higherEntry(epoch);
    return new EpochEnd(epochs.floorKey(epoch), next == null ? end() : next.getValue());
  }

  /** Removes the batches from the offset on. Recovery then rebuilds the producers and epochs from what is left. */
  void truncate(long offset) {
    long base = bases.floor(offset);
    long position = indexOf(base).floorEntry(offset).getValue();
    while (bases.last() > base) Machine.disk.delete(file(bases.pollLast(), "log"));
    Machine.disk.truncate(activeFile(), position);
    recover();
  }

  void flush() {
    if (flushed < end()) Machine.disk.fsync(activeFile());
    flushed = end();
  }

  private void roll() {
    flush();
    save(file(bases.last(), "index"), index);
    // Recovery reads only the last segment, so it needs the state at that segment's start.
    save(file(end(), "snapshot"), Map.of("producers", producers, "epochs", epochs));
    bases.add(end());
    index = new TreeMap<>(Map.of(bases.last(), 0L));
    Machine.disk.append(activeFile(), "");
    // A segment is deleted before its other files, so a crash leaves no segment without an index.
    while (bases.higher(start()) <= end() - retention) Machine.disk.delete(file(bases.pollFirst(), "log"));
    for (String name : Machine.disk.list().keySet()) {
      if (name.startsWith(prefix) && baseOf(name) < start()) Machine.disk.delete(name);
    }
  }

  /** The records from offset {@code from} up to {@code to}, or to the end of the segment. */
  List<String> records(long from, long to) {
    var records = new ArrayList<String>();
    for (Batch batch : batches(from, to)) {
      int first = (int) Math.max(from - batch.offset(), 0);
      int last = (int) Math.min(to - batch.offset(), batch.count());
      records.addAll(batch.records().subList(first, last));
    }
    return records;
  }

  List<Batch> batches(long from, long to) {
    if (from < start() || from >= Math.min(to, end())) return List.of();
    long base = bases.floor(from);
    TreeMap<Long, Long> positions = indexOf(base);
    long first = positions.floorEntry(from).getValue();
    long last = positions.ceilingEntry(Math.min(to, positions.lastKey())).getValue();
    byte[] bytes = Machine.disk.read(file(base, "log"), first, last - first);
    var batches = new ArrayList<Batch>();
    for (var entry : Entries.decode(bytes)) batches.add(Batch.fromJson(entry.json()));
    return batches;
  }

  private TreeMap<Long, Long> indexOf(long base) {
    return base == bases.last() ? index : toLongMap(load(file(base, "index")));
  }

  private String activeFile() {
    return file(bases.last(), "log");
  }

  private String file(long base, String extension) {
    return prefix + base + "." + extension;
  }

  private long baseOf(String file) {
    return Long.parseLong(file.substring(prefix.length(), file.indexOf('.')));
  }

  private static void save(String file, Object value) {
    // A crash during an earlier roll may have left a part of the file.
    Machine.disk.delete(file);
    Machine.disk.append(file, Json.write(value));
    Machine.disk.fsync(file);
  }

  private static Json load(String file) {
    return Json.parse(new String(Machine.disk.read(file), UTF_8));
  }

  /** The keys of a JSON object are always strings. */
  private static TreeMap<Long, Long> toLongMap(Json json) {
    var map = new TreeMap<Long, Long>();
    for (String key : json.names()) map.put(Long.valueOf(key), json.getLong(key));
    return map;
  }
}
