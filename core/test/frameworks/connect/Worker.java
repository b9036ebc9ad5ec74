package connect;

import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.cli.ConnectDistributed;

/** Starts a worker as connect-distributed.sh does, and prints the URL of its REST API, which has a free port. */
public class Worker {
  public static void main(String[] args) throws Exception {
    var connect = new ConnectDistributed(args).startConnect(Utils.propsToStringMap(Utils.loadProps(args[0])));
    System.out.println(connect.rest().serverUrl());
    connect.awaitStop();
  }
}
