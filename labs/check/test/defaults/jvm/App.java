package app;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;

/** The application around each client: a handler for consumed messages, and an HTTP endpoint that publishes. */
public final class App {
  public static final boolean IS_CONSUMER = "consumer".equals(System.getenv("ROLE"));

  public static void handle(String value) throws IOException {
    var call = (HttpURLConnection) URI.create(System.getenv("PAYMENTS_URL")).toURL().openConnection();
    call.setDoOutput(true);
    call.getOutputStream().write(value.getBytes(StandardCharsets.UTF_8));
    call.getInputStream().close();
  }

  /** Acknowledges a request only if the future that {@code publish} returns succeeds. */
  public static void serve(Function<String, Future<?>> publish) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.createContext("/", exchange -> {
      try (exchange) {
        try {
          publish.apply(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)).get();
          exchange.sendResponseHeaders(201, -1);
        } catch (ExecutionException | InterruptedException error) {
          exchange.sendResponseHeaders(503, -1);
        }
      }
    });
    server.start();
  }
}
