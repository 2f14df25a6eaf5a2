import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** The HTTP side of the Lettuce and Jedis apps; nothing here depends on the library. */
final class HitServer {
  /** One request: the script's keys and argument, and the Sentinels' name of its master. */
  record Hit(String key, String opId) {
    String ledger() {
      return key.matches("[^{]*\\{[^}]+}.*") ? key + ":ledger" : "{" + key + "}:ledger";
    }

    String master() {
      return key.contains("@") ? key.substring(key.lastIndexOf('@') + 1) : Settings.MASTER_NAME;
    }
  }

  /** Answers {@code GET /?key=K} with the reply of ledger.lua, which {@code count} runs. */
  static void serve(Function<Hit, CompletionStage<List<?>>> count) throws IOException {
    // Headers and body are written apart, so Nagle's algorithm would delay every answer.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    int port = Integer.parseInt(Settings.env("PORT", "5000"));
    var server = HttpServer.create(new InetSocketAddress(Settings.env("HOST", "0.0.0.0"), port), 1024);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/healthz", exchange -> send(exchange, 200, "ok"));
    server.createContext("/", exchange -> handle(exchange, count));
    server.start();
  }

  private static void handle(HttpExchange exchange, Function<Hit, CompletionStage<List<?>>> count) {
    String token = Settings.env("RKC_TOKEN", "");
    byte[] given = header(exchange, "authorization").getBytes(UTF_8);
    var hit = new Hit(key(exchange), header(exchange, "x-op-id"));
    if (token.isEmpty() || !MessageDigest.isEqual(given, ("Bearer " + token).getBytes(UTF_8))) {
      send(exchange, 401, "this needs the run's token");
    } else if (!exchange.getRequestMethod().equals("GET")) {
      send(exchange, 405, "only GET");
    } else if (!hit.key().startsWith("rkc:" + Settings.env("RKC_RUN_ID", "") + ":")) {
      send(exchange, 403, "the key does not belong to this run");
    } else if (!hit.opId().matches("[!-~]{1,16}")) {
      send(exchange, 400, "x-op-id must be 1..16 visible ASCII characters");
    } else {
      try {
        count.apply(hit).whenComplete((reply, error) -> answer(exchange, reply, error));
      } catch (RuntimeException error) {
        answer(exchange, null, error);
      }
    }
  }

  private static void answer(HttpExchange exchange, List<?> reply, Throwable error) {
    var headers = exchange.getResponseHeaders();
    if (error != null) {
      Throwable cause = error instanceof CompletionException ? error.getCause() : error;
      // An error does not prove that the write was not applied.
      headers.set("x-outcome", "indeterminate");
      headers.set("x-error", cause.getClass().getSimpleName());
      send(exchange, 503, Objects.toString(cause.getMessage(), cause.toString()));
      return;
    }
    headers.set("x-outcome", "ok");
    if (reply.get(1) instanceof String node && !node.isEmpty()) headers.set("x-node", node);
    send(exchange, 200, "I have been hit " + reply.get(0) + " times since deployment.");
  }

  private static String key(HttpExchange exchange) {
    for (String pair : Objects.toString(exchange.getRequestURI().getRawQuery(), "").split("&")) {
      if (pair.startsWith("key=")) return URLDecoder.decode(pair.substring(4), UTF_8);
    }
    return "";
  }

  private static String header(HttpExchange exchange, String name) {
    return Objects.toString(exchange.getRequestHeaders().getFirst(name), "");
  }

  private static void send(HttpExchange exchange, int status, String text) {
    byte[] body = (text + "\n").getBytes(UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().set("content-type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    } catch (IOException gone) {
      // The caller has given up and closed the connection.
    }
  }
}
