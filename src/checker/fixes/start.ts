import { redisConf, shell } from '../../model/fix.ts';
import { type Advice, atSetting, inConfig, inScript, inWorkload } from './advice.ts';
import * as snippets from './snippets.ts';

/** For servers that do not start or form, for their exporters, and for upgrades. */
export const startFixes = {
  'crlf-script': {
    summary: 'Save the script with LF (dos2unix, or eol=lf in .gitattributes)',
    snippet: shell('dos2unix start.sh', "echo '*.sh text eol=lf' >> .gitattributes"),
    at: ['crlf-script'],
  },
  'other-workload-does-not-start': {
    summary:
      'Leave it out with --only-redis (in a plan, setup.onlyRedis), or give it what it needs to start',
    snippet: null,
    // The event that ended the run has the workload's place.
    at: [],
  },
  'maxmemory-reached': {
    summary:
      'Raise maxmemory (replication buffers count too), or choose a maxmemory-policy that evicts',
    snippet: redisConf('maxmemory 1gb', '# only for a cache:', 'maxmemory-policy allkeys-lru'),
    at: ['setting maxmemory', ...inConfig],
  },
  'cannot-save': {
    summary: "Make sure that the volume has free space and is writable by the server's user",
    snippet: snippets.ownVolume,
    at: inWorkload,
  },
  'min-replicas-unmet': {
    summary: 'Lower min-replicas-to-write, or add replicas',
    snippet: redisConf('# for a master with two replicas', 'min-replicas-to-write 1'),
    at: atSetting('min-replicas-to-write'),
  },
  'cluster-bus-protected': {
    summary:
      'Set tls-cluster yes, or set cluster-bus-port-protected-mode no where only trusted pods reach the bus port',
    snippet: redisConf(
      '# older Redis and Valkey reject this option',
      'cluster-bus-port-protected-mode no',
    ),
    at: atSetting('cluster-bus-port-protected-mode'),
  },
  'probe-kills-loading-server': {
    summary:
      'Let the liveness probe accept LOADING, or add a startup probe that allows for the longest load',
    snippet: snippets.patientStartup,
    at: ['server-startup-probe', 'server-liveness-probe', ...inWorkload],
    inVictim: true,
  },
  'healthy-servers-stopped': {
    summary:
      'Check their liveness probe: it must pass during a failover, so it must not depend on cluster_state',
    snippet: snippets.tolerantLiveness,
    at: ['server-liveness-probe', ...inWorkload],
  },
  'container-exits-cleanly': {
    summary:
      "Check the pod's events for a failing liveness probe or postStart hook, and make sure that the start script ends with exec of the server",
    snippet: shell('exec redis-server /conf/redis.conf --daemonize no'),
    at: inWorkload,
  },
  'container-oom-killed': {
    summary: 'Raise the memory limit, or set maxmemory well below it',
    snippet: snippets.memoryForFork,
    // It may be any container of the pod.
    at: inWorkload,
  },
  'container-killed': {
    summary:
      "Check the pod's events for a failing liveness probe or postStart hook; both must allow for the time that the server needs to start",
    snippet: snippets.patientStartup,
    at: inWorkload,
  },
  'container-crashes': {
    summary: 'Correct what its exit reason and last log lines name',
    snippet: shell('kubectl describe pod POD', snippets.previousLog.text),
    at: inWorkload,
  },
  'operator-did-not-form': {
    summary: "If forming the cluster is not the operator's job, --form tool does it",
    snippet: shell('redis-k8s-chaos run plan.yaml --form tool'),
    at: inWorkload,
  },
  'command-missing': {
    summary: "Remove that command's rename-command, and restrict commands by ACL user instead",
    snippet: redisConf('user default on >PASSWORD ~* &* +@all -flushall -flushdb'),
    at: atSetting('rename-command'),
  },
  'too-few-servers': {
    summary: 'Run three masters, each with a replica that can take over',
    snippet: snippets.inSpecOf('StatefulSet', 'replicas: 6'),
    at: ['server-replicas', ...inWorkload],
  },
  'space-in-announced-address': {
    summary:
      'Announce status.podIP, or only the first word of hostname -I, which lists every address and ends with a space',
    snippet: snippets.announcePodIp,
    at: atSetting('cluster-announce-ip'),
  },
  'no-slots-assigned': {
    summary:
      'redis-cli --cluster create rejects nodes that know others already: run CLUSTER MEET only after it, or assign the slots yourself (CLUSTER ADDSLOTSRANGE)',
    snippet: shell(
      '# needs Redis 7',
      'redis-cli -h redis-0.redis cluster addslotsrange 0 5460',
      'redis-cli -h redis-1.redis cluster addslotsrange 5461 10922',
      'redis-cli -h redis-2.redis cluster addslotsrange 10923 16383',
    ),
    at: inWorkload,
  },
  'peers-cannot-reach-announced-address': {
    summary:
      'Set cluster-announce-ip to status.podIP, as an argument, because Kubernetes expands no variable in a file',
    snippet: snippets.announcePodIp,
    at: atSetting('cluster-announce-ip'),
  },
  'protected-mode': {
    summary: 'Give the servers a password (requirepass), or set protected-mode no',
    snippet: snippets.samePassword,
    at: atSetting('protected-mode'),
  },
  'server-not-listening': {
    summary:
      'Its last log lines may say what the start script waits for; if that is a DNS name, set publishNotReadyAddresses on the headless Service and allow DNS in any NetworkPolicy',
    snippet: snippets.inSpecOf('Service', 'clusterIP: None', 'publishNotReadyAddresses: true'),
    at: inWorkload,
  },
  'pod-never-ready': {
    summary: 'Check the readiness probe of each of its containers',
    snippet: snippets.inContainer(
      'readinessProbe:',
      '  exec: # with a password, set REDISCLI_AUTH in env',
      "    command: [sh, -c, 'redis-cli ping | grep -q PONG']",
    ),
    at: inWorkload,
  },
  'password-not-required': {
    summary: 'Set requirepass at every start of every pod, not only at the first',
    snippet: shell(
      '# PASSWORD comes from a Secret, and has no quote or backslash',
      'printf \'requirepass "%s"\\nmasterauth "%s"\\n\' "$PASSWORD" "$PASSWORD" > /tmp/auth.conf',
      'exec redis-server /conf/redis.conf --include /tmp/auth.conf',
    ),
    at: ['setting requirepass', ...inScript],
    inVictim: true,
  },
  'tls-not-required': {
    summary: 'Set tls-port to that port in every pod, and port to 0',
    snippet: redisConf('port 0', 'tls-port 6379'),
    at: atSetting('port'),
  },
  'exporter-cannot-connect': {
    summary: 'Check the address that the exporter is given',
    snippet: exporterAtLocalhost(),
    at: ['exporter', ...inWorkload],
    withPassword: {
      summary: "Give the exporter the servers' password, and check the address that it is given",
      snippet: snippets.exporterPassword,
      at: ['exporter', ...inWorkload],
    },
  },
  'exporter-reports-other-server': {
    summary: 'Point the exporter at localhost instead of a Service',
    snippet: exporterAtLocalhost(),
    at: ['exporter', ...inWorkload],
  },
  'exporter-down': {
    summary:
      "Correct what the exporter's log names, and check that it listens on its declared port",
    snippet: shell('kubectl logs POD --container EXPORTER'),
    at: ['exporter', ...inWorkload],
  },
  'change-refused': {
    summary:
      'Change what the message names; for an immutable field of a StatefulSet, keep the old value, or plan to recreate it with kubectl delete --cascade=orphan',
    snippet: shell(
      'kubectl delete statefulset redis --cascade=orphan # its pods keep running',
      'kubectl apply -f new.yaml',
    ),
    // The recorded places are those of the set-up before the upgrade.
    at: [],
  },
  'upgrade-hook-failed': {
    summary:
      "Correct what the hook's log names; a pre-upgrade hook runs against the old release, before any new object exists",
    snippet: shell('helm get hooks RELEASE', 'kubectl logs job/HOOK'),
    at: [],
  },
  'new-password-rejected': {
    summary:
      'Roll every workload that reads the Secret, and look for an old password in a configuration or ACL file on the volume',
    snippet: shell('kubectl rollout restart statefulset redis'),
    at: [],
  },
  'workload-broken-by-upgrade': {
    summary:
      "Correct what the new pod's log names, in that workload's new configuration or pod template; the report folder has the log",
    snippet: null,
    at: [],
  },
  'service-broken-by-upgrade': {
    summary:
      "In the new set-up, make the Service's selector match the pods' labels, and its targetPort the number or name of the server's container port; if it leads to a proxy, check the proxy too",
    snippet: shell(
      'kubectl describe service redis # compare Selector, TargetPort and Endpoints',
      'kubectl get pods --show-labels',
    ),
    at: [],
  },
} satisfies Record<string, Advice>;

function exporterAtLocalhost() {
  return snippets.inContainer('env:', "  - { name: REDIS_ADDR, value: 'redis://localhost:6379' }");
}
