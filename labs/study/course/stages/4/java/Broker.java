import java.util.ArrayList;
import java.util.List;
import java.util.Map;

public class Broker {
  private record Waiting(Json request, long offset) {}

  /** The requests that the next fsync will acknowledge. */
  private final List<Waiting> waiting = new ArrayList<>();
  private final List<String> records = new ArrayList<>();
  private int flushed;

  public static void main(String[] args) {
    Machine.run(Broker.class);
  }

  void recover(Json event) {
    for (var entry : Entries.recover("log")) records.addAll(entry.json().strings());
    flushed = records.size();
  }

  void produce(Json request) {
    List<String> batch = request.getStrings("records");
    long offset = records.size();
    Entries.append("log", batch);
    records.addAll(batch);
    // The timer fires after the requests that are already queued, so they share its fsync.
    if (waiting.isEmpty()) Machine.after(0, this::flush);
    waiting.add(new Waiting(request, offset));
  }

  private void flush() {
    Machine.disk.fsync("log");
    flushed = records.size();
    for (Waiting each : waiting) Machine.reply(each.request(), Map.of("offset", each.offset()));
    waiting.clear();
  }

  void fetch(Json request) {
    int end = flushed;
    int from = (int) Math.min(request.getLong("offset"), end);
    int to = (int) Math.min(from + request.getLong("max"), end);
    Machine.reply(request, Map.of("records", records.subList(from, to), "start", 0, "end", end));
  }
}
