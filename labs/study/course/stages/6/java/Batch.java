import java.util.List;

/** The records of one produce request. The producer is null unless it is idempotent. */
record Batch(long offset, String producer, long sequence, List<String> records) {
  static Batch of(long offset, Json request) {
    List<String> records = request.getStrings("records");
    if (!request.has("producer")) return new Batch(offset, null, -1, records);
    return new Batch(offset, request.getString("producer"), request.getLong("sequence"), records);
  }

  static Batch fromJson(Json json) {
    return of(json.getLong("offset"), json);
  }

  int count() {
    return records.size();
  }
}
