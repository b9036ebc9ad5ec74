import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

public class Broker {
  private final List<String> records = new ArrayList<>();

  public static void main(String[] args) {
    Machine.run(Broker.class);
  }

  void recover(Json event) {
    for (String line : new String(Machine.disk.read("log"), UTF_8).split("\n")) {
      if (!line.isEmpty()) records.addAll(Json.parse(line).strings());
    }
  }

  void produce(Json request) {
    List<String> batch = request.getStrings("records");
    long offset = records.size();
    // JSON escapes line breaks, so one line is one batch.
    Machine.disk.append("log", Json.write(batch) + "\n");
    records.addAll(batch);
    Machine.reply(request, Map.of("offset", offset));
  }

  void fetch(Json request) {
    int end = records.size();
    int from = (int) Math.min(request.getLong("offset"), end);
    int to = (int) Math.min(from + request.getLong("max"), end);
    Machine.reply(request, Map.of("records", records.subList(from, to), "start", 0, "end", end));
  }
}
