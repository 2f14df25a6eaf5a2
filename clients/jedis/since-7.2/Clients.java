import java.time.Duration;
import java.util.Set;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

/** For Jedis 7.2 and later. */
final class Clients {
  /** A null duration stands for the library's default. */
  static UnifiedJedis cluster(HostAndPort seed, JedisClientConfig config, ConnectionPoolConfig pool,
      int maxAttempts, Duration maxTotalRetriesDuration, Duration topologyRefreshPeriod) {
    return RedisClusterClient.builder()
        .nodes(Set.of(seed))
        .maxAttempts(maxAttempts)
        .maxTotalRetriesDuration(maxTotalRetriesDuration)
        .topologyRefreshPeriod(topologyRefreshPeriod)
        .clientConfig(config)
        .poolConfig(pool)
        .build();
  }

  static UnifiedJedis sentinel(String master, Set<HostAndPort> sentinels, JedisClientConfig sentinelConfig,
      JedisClientConfig config, ConnectionPoolConfig pool) {
    return RedisSentinelClient.builder()
        .masterName(master)
        .sentinels(sentinels)
        .sentinelClientConfig(sentinelConfig)
        .clientConfig(config)
        .poolConfig(pool)
        .build();
  }

  static UnifiedJedis single(HostAndPort address, JedisClientConfig config, ConnectionPoolConfig pool) {
    return RedisClient.builder().hostAndPort(address).clientConfig(config).poolConfig(pool).build();
  }
}
