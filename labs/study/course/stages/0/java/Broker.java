import java.util.Map;

/** Your message queue. Machine calls one method per event, and also has your disk, timers and network. */
public class Broker {
  public static void main(String[] args) {
    Machine.run(Broker.class);
  }

  /** Called once when the process starts. You need it from stage 2. */
  void recover(Json event) {}

  /** Store request.getStrings("records"), and reply with "offset". */
  void produce(Json request) {
    Machine.reply(request, Map.of("error", "UNSUPPORTED"));
  }

  /** Reply with "start", "end", and up to request.getLong("max") "records" from request.getLong("offset"). */
  void fetch(Json request) {
    Machine.reply(request, Map.of("error", "UNSUPPORTED"));
  }
}
