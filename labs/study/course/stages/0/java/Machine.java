import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.*;
import java.lang.reflect.*;
import java.net.*;
import java.util.*;

/**
 * Your node's disk, timers and network. They belong to mqlab, which you reach through stdin and stdout.
 * You do not need to change this file. Everything is synchronous: use no threads, real files or real timers.
 */
final class Machine {
  private static final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
  private static final PrintStream output =
      new PrintStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 65536));
  private static final Map<String, Runnable> timers = new HashMap<>();
  private static long timerCount;
  private static boolean hasCrashed;

  static {
    // Stdout carries the protocol, so System.out goes to stderr. A failed check shows what you printed.
    System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8));
    System.setOut(System.err);
  }

  static final Disk disk = new Disk();

  static final class Disk {
    /** Creates the file if needed. */
    void append(String file, byte[] data) {
      command("append", Map.of("file", file, "data", Base64.getEncoder().encodeToString(data)));
    }

    /** Appends the text as UTF-8. */
    void append(String file, String text) {
      append(file, text.getBytes(UTF_8));
    }

    /** Returns the whole file. A missing file is empty. */
    byte[] read(String file) {
      return read(file, 0, Integer.MAX_VALUE);
    }

    /** Returns fewer bytes at the end of the file. */
    byte[] read(String file, long position, long length) {
      command("read", Map.of("file", file, "position", position, "length", Math.min(length, Integer.MAX_VALUE)));
      return Base64.getDecoder().decode(receive().getString("data"));
    }

    /** Makes the file's contents survive a power failure. */
    void fsync(String file) {
      command("fsync", Map.of("file", file));
    }

    void truncate(String file, long size) {
      command("truncate", Map.of("file", file, "size", size));
    }

    void rename(String file, String to) {
      command("rename", Map.of("file", file, "to", to));
    }

    void delete(String file) {
      command("delete", Map.of("file", file));
    }

    /** Returns the size of each file, by name. */
    Map<String, Long> list() {
      command("list", Map.of());
      Json files = receive().get("files");
      var sizes = new TreeMap<String, Long>();
      for (String name : files.names()) sizes.put(name, files.getLong(name));
      return sizes;
    }
  }

  /** Responds to a request, now or during a later event. An error is {@code Map.of("error", "NAME")}. */
  static void reply(Json request, Map<String, ?> fields) {
    var reply = new HashMap<String, Object>(fields);
    reply.put("id", request.getLong("id"));
    command("reply", reply);
  }

  /** Runs the callback once, after {@code ms} milliseconds and after the events that are waiting then. */
  static void after(long ms, Runnable callback) {
    String name = Long.toString(++timerCount);
    timers.put(name, callback);
    command("timer", Map.of("name", name, "ms", ms));
  }

  /** Sends what {@link Json#write} accepts to another node, which receives it as the body of a message event. */
  static void send(String to, Object body) {
    command("send", Map.of("to", to, "body", body));
  }

  /** Creates your broker. For each event, calls its method that has the name of the event's type and takes a Json. */
  static void run(Class<?> brokerClass) {
    var handlers = new HashMap<String, Method>();
    for (Method method : brokerClass.getDeclaredMethods()) {
      method.setAccessible(true);
      if (takesJson(method) || !handlers.containsKey(method.getName())) handlers.put(method.getName(), method);
    }
    try {
      try {
        serve(brokerClass, handlers);
      } catch (Throwable error) {
        if (!hasCrashed) throw error;
      }
      hasCrashed = false;
      command("done", Map.of("id", 0));
      output.flush();
      if (Machine.class.getClassLoader() == ClassLoader.getSystemClassLoader()) reloadForever(brokerClass);
    } catch (Throwable error) {
      (error instanceof InvocationTargetException ? error.getCause() : error).printStackTrace();
      System.exit(1);
    }
  }

  private static void serve(Class<?> brokerClass, Map<String, Method> handlers) throws Exception {
    Json event = receive();
    // The first event has been read, so the constructor can already use the disk.
    Object broker = brokerClass.getDeclaredConstructor().newInstance();
    for (; ; event = receive()) {
      String type = event.getString("type");
      Method handler = handlers.get(type);
      if (type.equals("timer")) timers.remove(event.getString("name")).run();
      else if (handler == null) reply(event, Map.of("error", "UNSUPPORTED"));
      else if (takesJson(handler)) handler.invoke(broker, event);
      else throw new NoSuchMethodException("Expected " + type + "(Json), found " + handler);
      long id = event.getLong("id");
      command("done", id == 1 ? Map.of("id", id, "reloads", true) : Map.of("id", id));
    }
  }

  /** After a simulated crash, loads your classes again. That is faster than starting a JVM. */
  private static void reloadForever(Class<?> brokerClass) throws Exception {
    URL[] classes = {brokerClass.getProtectionDomain().getCodeSource().getLocation()};
    while (true) {
      try (var loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
        Method main = loader.loadClass(brokerClass.getName()).getMethod("main", String[].class);
        main.setAccessible(true);
        main.invoke(null, (Object) new String[0]);
      }
    }
  }

  private static boolean takesJson(Method method) {
    return method.getParameterCount() == 1 && method.getParameterTypes()[0] == Json.class;
  }

  private static void command(String type, Map<String, ?> fields) {
    if (hasCrashed) throw new Error("Simulated crash");
    var command = new HashMap<String, Object>(fields);
    command.put("type", type);
    output.writeBytes(Json.write(command).getBytes(UTF_8));
    output.write('\n');
  }

  private static Json receive() {
    output.flush();
    try {
      String line = input.readLine();
      if (line == null) System.exit(0);
      Json fields = Json.parse(line);
      hasCrashed = fields.has("type") && fields.getString("type").equals("reload");
      if (hasCrashed) throw new Error("Simulated crash");
      return fields;
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
