import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SocketOptions.TcpUserTimeoutOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.SslVerifyMode;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.Transports;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.RoundRobinDnsAddressResolverGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A hit-counter on Lettuce. This file holds all that concerns the library; the rest is in ../java. */
public final class HitCounter {
  private final Tls tls = Tls.fromEnv();
  private final ClientResources resources;
  private final ClusterClientOptions options;
  private Duration timeout = RedisURI.DEFAULT_TIMEOUT_DURATION;
  private boolean masterReplica = false;
  /** One connection for each master that the Sentinels monitor; otherwise there is one. */
  private final Map<String, RedisScriptingAsyncCommands<String, String>> connections = new ConcurrentHashMap<>();

  public static void main(String[] args) throws Exception {
    // Only tcpUserTimeout needs netty's epoll transport, which an app does not have by default.
    System.setProperty("io.lettuce.core.epoll", String.valueOf(Settings.OPTIONS.containsKey("tcpUserTimeout")));
    String script = Settings.ledgerScript();
    var app = new HitCounter();
    try {
      app.redis(Settings.MASTER_NAME);
    } catch (RedisException error) {
      error.printStackTrace(); // the first request tries again, and reports it
    }
    HitServer.serve(hit -> {
      String[] keys = {hit.key(), hit.ledger()};
      return app.redis(hit.master()).<List<?>>eval(script, ScriptOutputType.MULTI, keys, hit.opId());
    });
  }

  /** Each name in CLIENT_OPTIONS is that of a builder's method. */
  private HitCounter() throws Exception {
    var shared = ClientResources.builder();
    var client = ClusterClientOptions.builder(); // a ClientOptions too
    var socket = SocketOptions.builder();
    var refresh = ClusterTopologyRefreshOptions.builder();
    Settings.OPTIONS.forEach((name, value) -> {
      switch (name) {
        case "timeout" -> timeout = Settings.duration(value);
        case "masterReplica" -> masterReplica = value.getAsBoolean();
        case "reconnectDelay" -> shared.reconnectDelay(Delay.constant(Settings.duration(value)));
        case "addressResolverGroup" -> shared.addressResolverGroup(resolver(value.getAsString()));
        case "connectTimeout" -> socket.connectTimeout(Settings.duration(value));
        case "keepAlive" -> socket.keepAlive(value.getAsBoolean());
        case "tcpUserTimeout" -> socket.tcpUserTimeout(
            TcpUserTimeoutOptions.builder().enable().tcpUserTimeout(Settings.duration(value)).build());
        case "autoReconnect" -> client.autoReconnect(value.getAsBoolean());
        case "disconnectedBehavior" -> client.disconnectedBehavior(
            ClientOptions.DisconnectedBehavior.valueOf(value.getAsString()));
        case "requestQueueSize" -> client.requestQueueSize(value.getAsInt());
        case "maxRedirects" -> client.maxRedirects(value.getAsInt());
        case "enablePeriodicRefresh" -> refresh.enablePeriodicRefresh(Settings.duration(value));
        case "enableAllAdaptiveRefreshTriggers" -> {
          if (value.getAsBoolean()) refresh.enableAllAdaptiveRefreshTriggers();
        }
        case "adaptiveRefreshTriggersTimeout" -> refresh.adaptiveRefreshTriggersTimeout(Settings.duration(value));
        case "refreshTriggersReconnectAttempts" -> refresh.refreshTriggersReconnectAttempts(value.getAsInt());
        case "dynamicRefreshSources" -> refresh.dynamicRefreshSources(value.getAsBoolean());
        default -> throw new IllegalArgumentException("CLIENT_OPTIONS: unknown option " + name);
      }
    });
    if (tls != null) {
      client.sslOptions(SslOptions.builder().trustManager(tls.trust()).keyManager(tls.keys()).build());
    }
    client.socketOptions(socket.build());
    options = client.topologyRefreshOptions(refresh.build()).build();
    resources = shared.build();
  }

  /** The default resolver takes a name's first address every time, even if that Sentinel is gone. */
  private static RoundRobinDnsAddressResolverGroup resolver(String name) {
    if (!name.equals("RoundRobinDnsAddressResolverGroup")) {
      throw new IllegalArgumentException("CLIENT_OPTIONS: addressResolverGroup can only be RoundRobinDnsAddressResolverGroup");
    }
    return new RoundRobinDnsAddressResolverGroup(
        new DnsNameResolverBuilder().datagramChannelType(Transports.datagramChannelClass()));
  }

  private RedisScriptingAsyncCommands<String, String> redis(String master) {
    return connections.computeIfAbsent(master, this::connect);
  }

  private RedisScriptingAsyncCommands<String, String> connect(String master) {
    if (Settings.MODE.equals("cluster")) {
      var cluster = RedisClusterClient.create(resources, server(Settings.ADDRESS, Settings.LOGIN));
      cluster.setOptions(options);
      return cluster.connect().async();
    }
    var client = RedisClient.create(resources);
    client.setOptions(options);
    if (!Settings.MODE.equals("sentinel")) return client.connect(server(Settings.ADDRESS, Settings.LOGIN)).async();
    try {
      return connectBySentinel(client, master, Settings.SENTINEL_LOGIN);
    } catch (RedisException error) {
      if (!Settings.needsPassword(error)) throw error;
      return connectBySentinel(client, master, Settings.LOGIN);
    }
  }

  private RedisScriptingAsyncCommands<String, String> connectBySentinel(
      RedisClient client, String master, Settings.Login login) {
    List<RedisURI> sentinels = Settings.SENTINELS.stream().map(address -> server(address, login)).toList();
    // Checks the login and, if no master was named, takes the first by name.
    try (var sentinel = client.connectSentinel(sentinels.get(0))) {
      var names = sentinel.sync().masters().stream().map(each -> each.get("name"));
      if (master.isEmpty()) master = names.sorted().findFirst().orElseThrow();
    }
    var builder = RedisURI.builder().withSentinelMasterId(master);
    sentinels.forEach(builder::withSentinel);
    RedisURI uri = complete(builder, Settings.LOGIN);
    return (masterReplica ? MasterReplica.connect(client, StringCodec.UTF8, uri) : client.connect(uri)).async();
  }

  private RedisURI server(String address, Settings.Login login) {
    int colon = address.lastIndexOf(':');
    int port = Integer.parseInt(address.substring(colon + 1));
    return complete(RedisURI.Builder.redis(address.substring(0, colon), port), login);
  }

  private RedisURI complete(RedisURI.Builder uri, Settings.Login login) {
    if (login.user() != null && login.password() != null) uri.withAuthentication(login.user(), login.password());
    else if (login.password() != null) uri.withPassword(login.password().toCharArray());
    // Checks the servers' CA but not their names, because pods are reached by address.
    if (tls != null) uri.withSsl(true).withVerifyPeer(SslVerifyMode.CA);
    return uri.withTimeout(timeout).build();
  }
}
