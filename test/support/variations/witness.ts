/**
 * A program that writes to Redis as an app would, and prints each acknowledgement. It shares no code
 * with the product. A list's length only grows, so a reply that repeats a length shows a loss.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';

export interface Ack {
  readonly key: string;
  readonly length: number;
  readonly epochMs: number;
}

const { topology, host, port, password, masterName } = JSON.parse(process.env.WITNESS ?? '');
const timeoutMs = 1000;
const never = (): null => null;
const options = { password, protocol: 2, enableReadyCheck: false, retryStrategy: never } as const;

function connect(): Redis | Cluster {
  const seeds = [{ host, port }];
  if (topology === 'cluster') {
    return new Cluster(seeds, {
      redisOptions: options,
      enableReadyCheck: false,
      clusterRetryStrategy: never,
      retryDelayOnFailover: 0,
    });
  }
  if (topology !== 'sentinel') return new Redis({ ...options, host, port });
  return new Redis({
    ...options,
    sentinels: seeds,
    name: masterName,
    failoverDetector: true,
    sentinelRetryStrategy: never,
  });
}

/** Every failure gets a new client, so that no back-off of the library counts as an outage. */
async function write(key: string): Promise<never> {
  for (;;) {
    const client = connect();
    client.on('error', () => {});
    for (;;) {
      const length = await Promise.race([
        client.rpush(key, 'x').catch(never),
        sleep(timeoutMs, null),
      ]);
      if (length === null) break;
      console.log(JSON.stringify({ key, length, epochMs: Date.now() } satisfies Ack));
      await sleep(100);
    }
    client.disconnect();
    await sleep(100);
  }
}

// The pipe closes when the runner ends, however it ends.
process.stdin.resume().on('end', () => process.exit());
// The three tags hash to the three thirds of a cluster's slots.
for (const tag of topology === 'cluster' ? 'abc' : 'a') void write(`witness:{${tag}}`);
