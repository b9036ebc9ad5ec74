import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A log of batches. Each segment is named after its base offset, and gets an index file when it is full.
 * Only the last segment can be torn, because a segment is durable before the next one is created.
 */
final class Log {
  private final String prefix;
  private final long retention;
  private final long segmentRecords;
  private TreeSet<Long> bases;
  /** The byte position of each batch of the last segment, and of its end, by offset. */
  private TreeMap<Long, Long> index;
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
    for (var entry : Entries.recover(activeFile())) apply(Batch.fromJson(entry.json()), entry.size());
    flushed = end();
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
  }

  void flush() {
    if (flushed < end()) Machine.disk.fsync(activeFile());
    flushed = end();
  }

  private void roll() {
    flush();
    save(file(bases.last(), "index"), index);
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
