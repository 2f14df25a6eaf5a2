/** Examples and sentences that several fixes share. tailor.ts replaces the names of the example set-up. */
import { type Snippet, shell } from '../../model/verdict/fix.ts';
import { inContainer, inSpecOf } from '../../remedy/forms.ts';

// biome-ignore lint/performance/noBarrelFile: a fix names its snippet without knowing its form
export { inContainer, inPodSpec, inSpecOf } from '../../remedy/forms.ts';

export const askForMaster = shell(
  'redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name mymaster',
);

export const selectMaster = inSpecOf(
  'Service',
  '# only once a sidecar sets this label on the pod that the Sentinels name, as in the shipped sentinel.yaml',
  'selector: # add to the existing one',
  '  redis-role: master',
);

export const appProbe = (name: 'liveness' | 'readiness'): Snippet =>
  inContainer(
    `${name}Probe:`,
    '  httpGet: { path: /healthz, port: 8080 } # a path that does not use Redis',
  );

export const pausedHandover = shell(
  '# needs Redis 6.2; the shipped sentinel-handover.yaml has a whole hook',
  'redis-cli client pause 60000 write',
  "# once every replica has reached the master's offset:",
  'redis-cli -h "$OTHER_POD" -p 26379 sentinel failover mymaster',
);

export const commandCounts = shell(
  "redis-cli info commandstats | grep -E '^cmdstat_(flushall|flushdb|del|unlink|set):'",
  "redis-cli info stats | grep -E '^(evicted|expired)_keys'",
);

export const configFileFirst =
  'Make the configuration file the first argument, before every option';
