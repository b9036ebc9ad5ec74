import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Serves the requests for one log. */
final class Partition {
  private record Waiting(Json request, long offset, int count) {}

  /** The requests that wait for the high watermark. */
  private final List<Waiting> waiting = new ArrayList<>();
  private final Log log;
  private final Replica replica;
  private boolean isFlushDue;

  Partition(Log log) {
    this.log = log;
    this.replica = new Replica(log);
  }

  void produce(Json request) {
    if (!replica.isLeader()) {
      Machine.reply(request, Map.of("error", "NOT_LEADER"));
      return;
    }
    Batch batch = Batch.of(log.end(), replica.epoch(), request);
    OptionalLong original = log.originalOffset(batch);
    if (original.isEmpty()) {
      if (!log.isInSequence(batch)) {
        Machine.reply(request, Map.of("error", "OUT_OF_ORDER_SEQUENCE"));
        return;
      }
      log.append(batch);
    }
    // The timer fires after the requests that are already queued, so they share its fsync.
    if (!isFlushDue) Machine.after(0, this::flush);
    isFlushDue = true;
    // A retry waits too, because its original may not be durable yet.
    waiting.add(new Waiting(request, original.orElse(batch.offset()), batch.count()));
  }

  private void flush() {
    isFlushDue = false;
    log.flush();
    acknowledge();
  }

  private void acknowledge() {
    for (var iterator = waiting.iterator(); iterator.hasNext(); ) {
      Waiting each = iterator.next();
      if (each.offset() + each.count() > replica.highWatermark()) continue;
      Machine.reply(each.request(), Map.of("offset", each.offset()));
      iterator.remove();
    }
  }

  void role(String node, Json role) {
    replica.role(node, role);
    // Other records may take these offsets. The producers will retry.
    for (Waiting each : waiting) Machine.reply(each.request(), Map.of("error", "NOT_LEADER"));
    waiting.clear();
  }

  void message(String from, Json body) {
    replica.message(from, body);
    acknowledge();
  }

  void fetch(Json request) {
    if (!replica.isLeader()) {
      Machine.reply(request, Map.of("error", "NOT_LEADER"));
      return;
    }
    long end = replica.highWatermark();
    long offset = request.getLong("offset");
    List<String> records = log.records(offset, Math.min(offset + request.getLong("max"), end));
    Machine.reply(request, Map.of("records", records, "start", log.start(), "end", end));
  }
}
