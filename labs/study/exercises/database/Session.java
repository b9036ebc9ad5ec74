import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Properties;

/** Runs SQL statements for mqlab. `connections.ts` specifies the protocol. */
public class Session {
  private static final HexFormat HEX = HexFormat.of();
  private static final Map<String, Connection> CONNECTIONS = new HashMap<>();

  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      var fields = line.split(",", -1);
      try {
        run(new String(HEX.parseHex(fields[0]), UTF_8), new String(HEX.parseHex(fields[1]), UTF_8));
        System.out.println("ok");
      } catch (SQLException error) {
        System.out.println("error " + HEX.formatHex(error.getMessage().getBytes(UTF_8)));
      }
    }
  }

  private static void run(String path, String sql) throws SQLException {
    if (sql.isEmpty()) {
      if (CONNECTIONS.containsKey(path)) CONNECTIONS.remove(path).close();
      return;
    }
    if (!CONNECTIONS.containsKey(path))
      CONNECTIONS.put(path, org.sqlite.JDBC.createConnection("jdbc:sqlite:" + path, new Properties()));
    try (var statement = CONNECTIONS.get(path).createStatement()) {
      statement.execute(sql);
    }
  }
}
