import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Replicates a log. Followers pull from the leader, and each pull tells the leader how much they have made durable. */
final class Replica {
  private static final int POLL_MS = 20;
  private static final int PULL_RECORDS = 500;

  private final Log log;
  private final Map<String, Long> followerEnds = new HashMap<>();
  /** A node without a role is a leader without followers. */
  private boolean isLeader = true;
  private String leader;
  private long epoch;

  Replica(Log log) {
    this.log = log;
  }

  boolean isLeader() {
    return isLeader;
  }

  long epoch() {
    return epoch;
  }

  long highWatermark() {
    long lowest = log.flushed();
    for (long end : followerEnds.values()) lowest = Math.min(lowest, end);
    return lowest;
  }

  void role(String node, Json role) {
    if (leader == null) Machine.after(0, this::poll);
    epoch = role.getLong("epoch");
    leader = role.getString("leader");
    isLeader = leader.equals(node);
    // A follower may have lost its disk, so its earlier progress no longer counts.
    followerEnds.clear();
    for (String follower : role.getStrings("followers")) followerEnds.put(follower, 0L);
  }

  /** Any message can be lost, so a follower keeps pulling. */
  private void poll() {
    if (!isLeader) pull();
    Machine.after(POLL_MS, this::poll);
  }

  private void pull() {
    log.flush();
    Machine.send(leader, Map.of("type", "pull", "epoch", epoch, "offset", log.end(), "lastEpoch", log.lastEpoch()));
  }

  void message(String from, Json body) {
    if (body.getLong("epoch") != epoch) return;
    if (body.getString("type").equals("pull")) onPull(from, body);
    else onResponse(body);
  }

  private void onPull(String follower, Json pull) {
    if (!isLeader || !followerEnds.containsKey(follower)) return;
    long offset = pull.getLong("offset");
    long lastEpoch = pull.getLong("lastEpoch");
    // The logs match if the leader has the follower's last record, from the same epoch.
    Log.EpochEnd shared = log.endOf(lastEpoch);
    if (shared.epoch() != lastEpoch || shared.end() < offset) {
      Machine.send(follower, Map.of("type", "diverged", "epoch", epoch, "pull", pull, "shared", shared));
      return;
    }
    followerEnds.put(follower, Math.max(offset, followerEnds.get(follower)));
    List<Batch> batches = log.batches(offset, offset + PULL_RECORDS);
    if (batches.isEmpty()) return;
    Machine.send(follower, Map.of("type", "batches", "epoch", epoch, "pull", pull, "batches", batches));
  }

  private void onResponse(Json response) {
    // A repeated pull gets a second response, which no longer fits the log.
    Json pull = response.get("pull");
    if (pull.getLong("offset") != log.end() || pull.getLong("lastEpoch") != log.lastEpoch()) return;
    if (response.getString("type").equals("diverged")) {
      Json shared = response.get("shared");
      log.truncate(Math.min(shared.getLong("end"), log.endOf(shared.getLong("epoch")).end()));
    } else {
      for (Json batch : response.get("batches").elements()) log.append(Batch.fromJson(batch));
    }
    pull();
  }
}
