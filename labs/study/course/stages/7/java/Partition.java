import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Serves the requests for one log. */
final class Partition {
  private record Waiting(Json request, long offset) {}

  /** The requests that the next fsync will acknowledge. */
  private final List<Waiting> waiting = new ArrayList<>();
  private final Log log;

  Partition(Log log) {
    this.log = log;
  }

  void produce(Json request) {
    Batch batch = Batch.of(log.end(), request);
    OptionalLong original = log.originalOffset(batch);
    if (original.isEmpty()) {
      if (!log.isInSequence(batch)) {
        Machine.reply(request, Map.of("error", "OUT_OF_ORDER_SEQUENCE"));
        return;
      }
      log.append(batch);
    }
    // The timer fires after the requests that are already queued, so they share its fsync.
    if (waiting.isEmpty()) Machine.after(0, this::flush);
    // A retry waits too, because its original may not be durable yet.
    waiting.add(new Waiting(request, original.orElse(batch.offset())));
  }

  private void flush() {
    log.flush();
    for (Waiting each : waiting) Machine.reply(each.request(), Map.of("offset", each.offset()));
    waiting.clear();
  }

  void fetch(Json request) {
    long end = log.flushed();
    long offset = request.getLong("offset");
    List<String> records = log.records(offset, Math.min(offset + request.getLong("max"), end));
    Machine.reply(request, Map.of("records", records, "start", log.start(), "end", end));
  }
}
