/** Snippets that several fixes share. The first line of a YAML snippet says where it goes. */
import { redisConf, type Snippet, sentinelConf, shell, yaml } from '../../model/fix.ts';

export const inContainer = (...lines: readonly string[]) => yaml('# in the container', ...lines);
export const inPodSpec = (...lines: readonly string[]) => yaml("# in the pod's spec", ...lines);
export const inSpecOf = (kind: string, ...lines: readonly string[]) =>
  yaml(`# in the ${kind}'s spec`, ...lines);

export const announcePodIp = inContainer(
  'env:',
  '  - name: POD_IP',
  '    valueFrom: { fieldRef: { fieldPath: status.podIP } }',
  "args: [redis-server, /conf/redis.conf, --cluster-announce-ip, '$(POD_IP)']",
);

export const rewriteOwnAddress = shell(
  '# before the server starts; POD_IP is status.podIP',
  '[ ! -s /data/nodes.conf ] ||',
  '  sed -i -E "/myself/s/^([^ ]+) [^ ,]*:([0-9]+)/\\1 $POD_IP:\\2/" /data/nodes.conf',
);

export const meetPeers = shell(
  '# in each pod, once its server answers; the names are those of the headless Service',
  'for i in 0 1 2 3 4 5; do',
  '  ip=$(getent hosts "redis-$i.redis" | awk \'{ print $1; exit }\')',
  '  [ -z "$ip" ] || redis-cli cluster meet "$ip" 6379',
  'done',
);

export const dataClaim = inSpecOf(
  'StatefulSet',
  'volumeClaimTemplates:',
  '  - metadata: { name: data } # mounted at dir, in place of any emptyDir of that name',
  '    spec:',
  '      accessModes: [ReadWriteOnce]',
  '      resources: { requests: { storage: 1Gi } }',
);

export const appendOnly = redisConf(
  '# /data is a volume that outlives the pod',
  'dir /data',
  'appendonly yes',
);

export const askSentinelsAtStart = shell(
  '# SELF is the name under which the Sentinels know this pod; FIRST that of pod 0',
  'master=$(redis-cli -h sentinel -p 26379 --raw sentinel get-master-addr-by-name mymaster | head -n 1)',
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the shell's own syntax
  '[ "${master:=$FIRST}" = "$SELF" ] || set -- --replicaof "$master" 6379',
  'exec redis-server /conf/redis.conf --replica-announce-ip "$SELF" "$@"',
);

export const announceHostName = shell(
  "# redis is the StatefulSet's headless Service",
  'exec redis-server /conf/redis.conf --replica-announce-ip "$HOSTNAME.redis"',
);

export const sentinelHostNames = sentinelConf(
  '# needs Redis 6.2; each server sets replica-announce-ip to its host name too',
  'sentinel resolve-hostnames yes',
  'sentinel announce-hostnames yes',
  'sentinel monitor mymaster redis-0.redis 6379 2',
);

export const stableSentinelId = shell(
  '# when sentinel.conf is written; the pod of a StatefulSet keeps its name',
  'echo "sentinel myid $(echo "$HOSTNAME" | sha1sum | cut -c 1-40)" >> /data/sentinel.conf',
);

export const quorumOfTwo = sentinelConf(
  '# three Sentinels, the same name in each',
  'sentinel monitor mymaster redis-0.redis 6379 2',
);

export const askForMaster = shell(
  'redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name mymaster',
);

export const selectMaster = inSpecOf(
  'Service',
  'selector:',
  '  app: redis',
  '  redis-role: master # a sidecar sets this label on the pod that the Sentinels name',
);

export const fence = redisConf('min-replicas-to-write 1', 'min-replicas-max-lag 5');

export const tolerantLiveness = inContainer(
  'livenessProbe:',
  '  exec: # with a password, set REDISCLI_AUTH in env',
  '    command: [sh, -c, \'redis-cli ping | grep -qE "PONG|LOADING|MASTERDOWN"\']',
  '  timeoutSeconds: 5',
  '  failureThreshold: 6',
);

export const patientStartup = inContainer(
  'startupProbe: # allows 10 minutes; the liveness probe waits for it',
  '  exec: # with a password, set REDISCLI_AUTH in env',
  "    command: [sh, -c, 'redis-cli ping | grep -q PONG']",
  '  periodSeconds: 5',
  '  timeoutSeconds: 5',
  '  failureThreshold: 120',
);

export const appProbe = (name: 'liveness' | 'readiness'): Snippet =>
  inContainer(
    `${name}Probe:`,
    '  httpGet: { path: /healthz, port: 8080 } # a path that does not use Redis',
  );

export const memoryForFork = inContainer(
  'resources: # for maxmemory 1gb: a fork may double the memory',
  '  requests: { memory: 2560Mi }',
  '  limits: { memory: 2560Mi }',
);

export const sameMaxmemory = redisConf(
  '# on every server; the size is an example',
  'maxmemory 1gb',
  'maxmemory-policy noeviction',
);

export const readyInSync = inContainer(
  'readinessProbe:',
  '  exec: # with a password, set REDISCLI_AUTH in env',
  '    command: [sh, -c, \'redis-cli info replication | grep -qE "^(role:master|master_link_status:up)"\']',
);

export const pausedHandover = shell(
  '# needs Redis 6.2; the shipped sentinel-handover.yaml has a whole hook',
  'redis-cli client pause 60000 write',
  "# once every replica has reached the master's offset:",
  'redis-cli -h "$OTHER_POD" -p 26379 sentinel failover mymaster',
);

export const ownVolume = inPodSpec('securityContext:', '  runAsUser: 999', '  fsGroup: 999');

export const samePassword = redisConf('requirepass PASSWORD', 'masterauth PASSWORD');

export const exporterPassword = inContainer(
  'env:',
  '  - name: REDIS_PASSWORD',
  '    valueFrom: { secretKeyRef: { name: redis-auth, key: password } }',
);

export const execServer = shell('exec redis-server /conf/redis.conf');

export const previousLog = shell('kubectl logs POD --container CONTAINER --previous');

export const commandCounts = shell(
  "redis-cli info commandstats | grep -E '^cmdstat_(flushall|flushdb|del|unlink|set):'",
  "redis-cli info stats | grep -E '^(evicted|expired)_keys'",
);

export const spreadOver = (...keys: readonly ('node' | 'zone')[]): Snippet =>
  inPodSpec(
    'topologySpreadConstraints:',
    ...keys.flatMap((key) => [
      `  - topologyKey: ${key === 'node' ? 'kubernetes.io/hostname' : 'topology.kubernetes.io/zone # a node without this label gets no pod'}`,
      '    maxSkew: 1',
      '    whenUnsatisfiable: DoNotSchedule',
      "    labelSelector: { matchLabels: { app: redis } } # these pods' own labels",
    ]),
  );
