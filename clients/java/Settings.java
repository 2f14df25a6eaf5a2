import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The environment of the Lettuce and Jedis apps. */
final class Settings {
  /** Both are null without a password; the user is null for the default user. */
  record Login(String user, String password) {}

  static final String MODE = env("REDIS_MODE", "single");
  static final String ADDRESS = env("REDIS_HOST", "localhost") + ":" + env("REDIS_PORT", "6379");
  static final List<String> SENTINELS = List.of(env("REDIS_SENTINELS", "").split(","));
  static final String MASTER_NAME = env("REDIS_MASTER_NAME", "");
  static final Login LOGIN = new Login(env("REDIS_USERNAME", null), env("REDIS_PASSWORD", null));
  static final Login SENTINEL_LOGIN =
      new Login(env("SENTINEL_USERNAME", null), env("SENTINEL_PASSWORD", null));
  static final Map<String, JsonElement> OPTIONS =
      JsonParser.parseString(env("CLIENT_OPTIONS", "{}")).getAsJsonObject().asMap();

  static String ledgerScript() throws IOException {
    return Files.readString(Path.of(env("LEDGER_SCRIPT", "../ledger.lua")));
  }

  static String env(String name, String fallback) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? fallback : value;
  }

  /** Reads "500ms" or "2s". */
  static Duration duration(JsonElement value) {
    String text = value.getAsString();
    if (text.matches("\\d+ms")) return Duration.ofMillis(Long.parseLong(text.replace("ms", "")));
    if (text.matches("\\d+s")) return Duration.ofSeconds(Long.parseLong(text.replace("s", "")));
    throw new IllegalArgumentException("CLIENT_OPTIONS: expected a duration such as 500ms or 2s, not " + text);
  }

  /** Whether the error, or one of its causes, is a server's demand for a password. */
  static boolean needsPassword(Throwable error) {
    return error != null && (String.valueOf(error.getMessage()).contains("NOAUTH") || needsPassword(error.getCause()));
  }
}
