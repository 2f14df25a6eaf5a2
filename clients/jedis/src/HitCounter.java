import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisException;

/** A hit-counter on Jedis. Clients.java has the constructors, which changed in 7.2; HTTP is in ../java. */
public final class HitCounter {
  private final Tls tls = Tls.fromEnv();
  private final DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder();
  private final ConnectionPoolConfig pool = new ConnectionPoolConfig();
  private int maxAttempts = 5; // the library's default
  private Duration maxTotalRetriesDuration = null;
  private Duration topologyRefreshPeriod = null;
  /** One client for each master that the Sentinels monitor; otherwise there is one. */
  private final Map<String, UnifiedJedis> clients = new ConcurrentHashMap<>();

  public static void main(String[] args) throws Exception {
    String script = Settings.ledgerScript();
    var app = new HitCounter();
    try {
      app.redis(Settings.MASTER_NAME).ping();
    } catch (JedisException error) {
      error.printStackTrace(); // the first request tries again, and reports it
    }
    HitServer.serve(hit -> {
      Object reply = app.redis(hit.master()).eval(script, List.of(hit.key(), hit.ledger()), List.of(hit.opId()));
      return CompletableFuture.completedFuture((List<?>) reply);
    });
  }

  /** Each name in CLIENT_OPTIONS is that of a builder's method, or of a property of the pool. */
  private HitCounter() throws Exception {
    Settings.OPTIONS.forEach((name, value) -> {
      switch (name) {
        case "timeoutMillis" -> config.timeoutMillis(value.getAsInt());
        case "connectionTimeoutMillis" -> config.connectionTimeoutMillis(value.getAsInt());
        case "socketTimeoutMillis" -> config.socketTimeoutMillis(value.getAsInt());
        case "maxTotal" -> pool.setMaxTotal(value.getAsInt());
        case "maxIdle" -> pool.setMaxIdle(value.getAsInt());
        case "maxWait" -> pool.setMaxWait(Settings.duration(value));
        case "testOnBorrow" -> pool.setTestOnBorrow(value.getAsBoolean());
        case "maxAttempts" -> maxAttempts = value.getAsInt();
        case "maxTotalRetriesDuration" -> maxTotalRetriesDuration = Settings.duration(value);
        case "topologyRefreshPeriod" -> topologyRefreshPeriod = Settings.duration(value);
        default -> throw new IllegalArgumentException("CLIENT_OPTIONS: unknown option " + name);
      }
    });
    if (tls != null) {
      // Checks the servers' CA but not their names, because pods are reached by address.
      config.ssl(true).sslSocketFactory(tls.context().getSocketFactory()).sslParameters(new SSLParameters());
    }
  }

  private UnifiedJedis redis(String master) {
    return clients.computeIfAbsent(master, this::connect);
  }

  private UnifiedJedis connect(String master) {
    JedisClientConfig data = configFor(Settings.LOGIN);
    if (Settings.MODE.equals("sentinel")) {
      try {
        return connectBySentinel(master, data, configFor(Settings.SENTINEL_LOGIN));
      } catch (JedisException error) {
        if (!Settings.needsPassword(error)) throw error;
        return connectBySentinel(master, data, data);
      }
    }
    HostAndPort address = HostAndPort.from(Settings.ADDRESS);
    if (Settings.MODE.equals("cluster")) {
      return Clients.cluster(address, data, pool, maxAttempts, maxTotalRetriesDuration, topologyRefreshPeriod);
    }
    return Clients.single(address, data, pool);
  }

  private UnifiedJedis connectBySentinel(String master, JedisClientConfig data, JedisClientConfig sentinel) {
    Set<HostAndPort> sentinels = Settings.SENTINELS.stream().map(HostAndPort::from).collect(Collectors.toSet());
    // Checks the login and, if no master was named, takes the first by name.
    try (var first = new Jedis(sentinels.iterator().next(), sentinel)) {
      var names = first.sentinelMasters().stream().map(each -> each.get("name"));
      if (master.isEmpty()) master = names.sorted().findFirst().orElseThrow();
    }
    return Clients.sentinel(master, sentinels, sentinel, data, pool);
  }

  private synchronized JedisClientConfig configFor(Settings.Login login) {
    return config.credentialsProvider(null).user(login.user()).password(login.password()).build();
  }
}
