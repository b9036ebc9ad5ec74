import java.util.ArrayList;
import java.util.List;
import java.util.Map;

public class Broker {
  private final List<String> records = new ArrayList<>();

  public static void main(String[] args) {
    Machine.run(Broker.class);
  }

  void recover(Json event) {
    for (var entry : Entries.recover("log")) records.addAll(entry.json().strings());
  }

  void produce(Json request) {
    List<String> batch = request.getStrings("records");
    long offset = records.size();
    Entries.append("log", batch);
    Machine.disk.fsync("log");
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
