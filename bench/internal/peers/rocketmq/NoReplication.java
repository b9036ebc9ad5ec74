import org.apache.rocketmq.store.ha.DefaultHAService;

/** A broker plugin that keeps the replication port closed, because it would listen on every interface. */
public class NoReplication extends DefaultHAService {
  @Override
  public void start() {}
}
