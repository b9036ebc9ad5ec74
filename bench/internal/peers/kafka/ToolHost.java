import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Runs one tool after another in the same JVM, so that only the first run waits for the JIT compiler.
 *
 * Each line on stdin is a main class and its arguments, separated by tabs. After each run, the host prints its own
 * first argument as an end marker. It exits when stdin closes, or when a tool throws or exits.
 */
public class ToolHost {
  public static void main(String[] hostArgs) throws Exception {
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = commands.readLine()) != null; ) {
      String[] words = line.split("\t");
      Object args = Arrays.copyOfRange(words, 1, words.length);
      try {
        Class.forName(words[0]).getMethod("main", String[].class).invoke(null, args);
      } catch (ReflectiveOperationException error) {
        error.printStackTrace();
        System.exit(1);
      }
      System.out.println(hostArgs[0]);
    }
    System.exit(0);
  }
}
