import java.time.Duration;
import java.util.Set;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.JedisPooled;
import redis.clients.jedis.JedisSentineled;
import redis.clients.jedis.UnifiedJedis;

/** For Jedis 5.1 to 7.1. */
final class Clients {
  /** A null duration stands for the library's default. */
  static UnifiedJedis cluster(HostAndPort seed, JedisClientConfig config, ConnectionPoolConfig pool,
      int maxAttempts, Duration maxTotalRetriesDuration, Duration topologyRefreshPeriod) {
    Duration retries = maxTotalRetriesDuration != null
        ? maxTotalRetriesDuration
        : Duration.ofMillis((long) config.getSocketTimeoutMillis() * maxAttempts);
    return new JedisCluster(Set.of(seed), config, pool, topologyRefreshPeriod, maxAttempts, retries);
  }

  static UnifiedJedis sentinel(String master, Set<HostAndPort> sentinels, JedisClientConfig sentinelConfig,
      JedisClientConfig config, ConnectionPoolConfig pool) {
    return new JedisSentineled(master, config, pool, sentinels, sentinelConfig);
  }

  static UnifiedJedis single(HostAndPort address, JedisClientConfig config, ConnectionPoolConfig pool) {
    return new JedisPooled(address, config, pool);
  }
}
