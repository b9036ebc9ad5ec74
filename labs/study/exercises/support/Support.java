package shop;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Helpers for the service. The bug is not in this file. */
final class Support {
  private Support() {}

  static void post(String path, String body) {
    post(path, body, Map.of());
  }

  /** Sends JSON text to the API. Throws UncheckedIOException if the connection fails or the status is not 2xx. */
  static void post(String path, String body, Map<String, String> headers) {
    var bytes = body.getBytes(StandardCharsets.UTF_8);
    try {
      var call = (HttpURLConnection) URI.create(System.getenv("API_URL") + path).toURL().openConnection();
      call.setReadTimeout(30_000);
      call.setRequestProperty("Content-Type", "application/json");
      headers.forEach(call::setRequestProperty);
      call.setDoOutput(true);
      // In streaming mode, the JDK does not silently repeat a request that failed.
      call.setFixedLengthStreamingMode(bytes.length);
      try (var output = call.getOutputStream()) {
        output.write(bytes);
      }
      if (call.getResponseCode() >= 300) throw new IOException("POST " + path + ": HTTP " + call.getResponseCode());
      try (var input = call.getInputStream()) {
        input.readAllBytes();
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Calls {@code action} until it does not throw. */
  static void retry(Runnable action) {
    for (long waitMs = 100; ; waitMs = Math.min(2 * waitMs, 1000)) {
      try {
        action.run();
        return;
      } catch (RuntimeException error) {
        System.err.println("Retrying: " + error);
      }
      try {
        Thread.sleep(waitMs);
      } catch (InterruptedException error) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(error);
      }
    }
  }

  /** Makes {@code serve} respond with 409. */
  static final class Conflict extends RuntimeException {}

  /** Calls {@code handle} with the body of each HTTP request. Responds with 201, or with 500 if it throws. */
  static void serve(Consumer<String> handle) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
    server.setExecutor(Executors.newFixedThreadPool(8));
    server.createContext("/", exchange -> {
      int status = 201;
      try {
        handle.accept(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      } catch (Conflict conflict) {
        status = 409;
      } catch (RuntimeException error) {
        error.printStackTrace();
        status = 500;
      }
      exchange.sendResponseHeaders(status, -1);
      exchange.close();
    });
    server.start();
  }
}
