import java.util.List;

/** The records of one produce request. */
record Batch(long offset, List<String> records) {
  static Batch of(long offset, Json request) {
    return new Batch(offset, request.getStrings("records"));
  }

  static Batch fromJson(Json json) {
    return of(json.getLong("offset"), json);
  }

  int count() {
    return records.size();
  }
}
