import java.util.List;

/** The records of one produce request. The producer is null unless it is idempotent. */
record Batch(long offset, long epoch, String producer, long sequence, List<String> records) {
  static Batch of(long offset, long epoch, Json request) {
    List<String> records = request.getStrings("records");
    if (!request.has("producer")) return new Batch(offset, epoch, null, -1, records);
    return new Batch(offset, epoch, request.getString("producer"), request.getLong("sequence"), records);
  }

  static Batch fromJson(Json json) {
    return of(json.getLong("offset"), json.has("epoch") ? json.getLong("epoch") : 0, json);
  }

  int count() {
    return records.size();
  }
}
