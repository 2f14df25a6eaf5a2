/** How a design's servers and Sentinels are named, configured and started. */
import { canFailOver, type Design } from './bases.ts';

export const password = 'variation-pass-7f3a';
export const sentinelPort = 26379;
export const masterName = 'mymaster';

type Names = Record<'name' | 'headless' | 'sentinels' | 'service' | 'server' | 'cli', string>;

export function namesOf(design: Design): Names {
  const name = design.release ? `${design.release}-${design.name}` : design.name;
  const headless = `${name}-${design.headlessSuffix ?? 'nodes'}`;
  const program = design.image.startsWith('valkey') ? 'valkey' : 'redis';
  const suffix = { single: '', cluster: '', replicated: '-master', sentinel: '-sentinel' };
  return {
    name,
    headless,
    sentinels: design.hasSidecarSentinels ? headless : `${name}-sentinel-nodes`,
    service: name + suffix[design.topology],
    server: `${program}-server`,
    cli: `${program}-cli`,
  };
}

/** The address that the set-up's apps use. */
export function addressOf(design: Design): { host: string; port: number } {
  const { proxyPort } = design;
  return proxyPort ? { host: `${namesOf(design).name}-proxy`, port: proxyPort } : serviceOf(design);
}

/** How the apps find the master: a proxy makes Sentinels look like one server. */
export function clientTopology({ topology, proxyPort }: Design): Design['topology'] {
  return proxyPort ? 'single' : topology;
}

/** The Service of the servers, or that of the Sentinels. */
export function serviceOf(design: Design): { host: string; port: number } {
  const port = design.topology === 'sentinel' ? sentinelPort : (design.servicePort ?? design.port);
  return { host: namesOf(design).service, port };
}

function hostOf(design: Design, pod = `${namesOf(design).name}-0`): string {
  return `${pod}.${namesOf(design).headless}.default.svc.cluster.local`;
}

function passwordInShell({ passwordIn }: Design): string {
  if (passwordIn === 'literal') return password;
  return passwordIn === 'file' ? '$(cat /secret/REDIS_PASSWORD)' : '$REDIS_PASSWORD';
}

type Setting = readonly [name: string, value: string];

function loginSettings(design: Design): Setting[] {
  const names = design.topology === 'single' ? ['requirepass'] : ['requirepass', 'masterauth'];
  return design.passwordIn ? names.map((name) => [name, passwordInShell(design)]) : [];
}

/** A value with `$` is known only in the pod. */
function settingsOf(design: Design): Setting[] {
  const { topology } = design;
  const settings = {
    port: String(design.port),
    dir: '/data',
    'protected-mode': 'no',
    save: '',
    appendonly: design.storage === 'unused-claim' ? 'no' : 'yes',
    ...(!canFailOver(design) && { appendfsync: 'always' }),
    ...(topology !== 'single' && { 'repl-diskless-sync-delay': '0' }),
    ...(topology === 'sentinel' && {
      'min-replicas-to-write': '1',
      'min-replicas-max-lag': '5',
      'replica-announce-ip': '$self',
    }),
    ...(topology === 'cluster' && {
      'cluster-enabled': 'yes',
      'cluster-node-timeout': String(design.failureTimeoutMs),
      'cluster-require-full-coverage': 'no',
      'cluster-announce-ip': '$POD_IP',
    }),
  };
  const all = { ...settings, ...Object.fromEntries(loginSettings(design)), ...design.settings };
  return Object.entries(all).filter(([, value]) => value !== null);
}

const isFixed = ([, value]: Setting): boolean => !value.includes('$');
const configLine = ([name, value]: Setting): string => `${name} ${value || '""'}`;
const text = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

export function configFile(design: Design): string {
  return text(settingsOf(design).filter(isFixed).map(configLine));
}

/** Shell lines that set `$follow` in a replica; none where the workload decides the role. */
function roleLines(design: Design): string[] {
  const { name, sentinels, cli } = namesOf(design);
  const { topology, podName, port } = design;
  const byOrdinal = `[ "${podName}" = ${name}-0 ] || follow="--replicaof ${hostOf(design)} ${port}"`;
  if (topology === 'replicated' && !design.hasReplicaWorkload) return [byOrdinal];
  if (topology !== 'sentinel') return [];
  const self = `self=${hostOf(design, podName)}`;
  if (design.hasFixedRoles) return [self, byOrdinal];
  const ask = `timeout 2 ${cli} -h ${sentinels} -p ${sentinelPort} sentinel get-master-addr-by-name ${masterName}`;
  return [
    self,
    // A master that returns waits for the failover, which would discard its new writes.
    'for try in $(seq 60); do',
    `  until master=$(${ask} | head -n 1); [ -n "$master" ]; do sleep 0.5; done`,
    '  [ "$master" = "$self" ] && ls /data/appendonly* >/dev/null 2>&1 || break',
    '  sleep 0.5',
    'done',
    `[ "$master" = "$self" ] || follow="--replicaof $master ${port}"`,
  ];
}

/** The server's arguments, or a script where it takes a shell. */
export function serverStart(design: Design, isReplica: boolean): string[] | string {
  const { settingsIn } = design;
  const all = settingsOf(design);
  const inPod = all.filter((one) => !isFixed(one));
  const flags = (settings: readonly Setting[]): string[] =>
    settings.flatMap(([name, value]) => [
      `--${name}`,
      ...(name === 'save' ? value.split(' ') : [value]),
    ]);
  const words = [
    namesOf(design).server,
    ...{
      arguments: flags(all),
      'config-map': ['/conf/redis.conf', ...flags(inPod)],
      'init-container': ['/work/redis.conf', ...flags(inPod)],
      script: ['/work/redis.conf'],
    }[settingsIn],
    ...(isReplica ? ['--replicaof', hostOf(design), String(design.port)] : []),
  ];
  const role = roleLines(design);
  const write = ['cat > /work/redis.conf <<EOF', ...all.map(configLine), 'EOF'];
  const lines = [...role, ...(settingsIn === 'script' ? write : [])];
  const needsShell = design.passwordIn === 'file' || design.hasScriptFile || design.lacksExec;
  if (lines.length === 0 && !needsShell) {
    return words.map((word) => (word.startsWith('$') ? `$(${word.slice(1)})` : word));
  }
  const quoted = words.map((word) => (/^(\$|$)/.test(word) ? `"${word}"` : word));
  const start = `${quoted.join(' ')}${role.length > 0 ? ' $follow' : ''}`;
  return text([...lines, ...(design.lacksExec ? [start, 'echo stopped'] : [`exec ${start}`])]);
}

/** Sentinel keeps its id and the current master in its file, which is on a claim. */
export function sentinelStart(design: Design): string {
  return text([
    `until [ -e /data/sentinel.conf ] || getent hosts ${hostOf(design)}; do sleep 0.5; done`,
    '[ -e /data/sentinel.conf ] || cat > /data/sentinel.conf <<EOF',
    'sentinel resolve-hostnames yes',
    'sentinel announce-hostnames yes',
    `sentinel monitor ${masterName} ${hostOf(design)} ${design.port} ${design.quorum ?? 2}`,
    `sentinel down-after-milliseconds ${masterName} ${design.failureTimeoutMs}`,
    `sentinel failover-timeout ${masterName} 10000`,
    ...(design.passwordIn ? [`sentinel auth-pass ${masterName} ${passwordInShell(design)}`] : []),
    'EOF',
    `exec ${namesOf(design).server} /data/sentinel.conf --sentinel`,
  ]);
}

/** A pod with a Sentinel that outlives the first master. */
function peerSentinel(design: Design): string {
  return `${namesOf(design).name}${design.hasSidecarSentinels ? '' : '-sentinel'}-2`;
}

export function serverProbes(design: Design): object {
  const { readiness, liveness, probePeriodSeconds: periodSeconds } = design;
  const login = design.passwordIn ? `REDISCLI_AUTH="${passwordInShell(design)}" ` : '';
  const ask = (command: string): object => ({
    exec: { command: ['sh', '-c', `${login}${namesOf(design).cli} -p ${design.port} ${command}`] },
  });
  // In a rollout, a probe that needs the link is a defect, because the pods are Parallel.
  const orSynced = design.row === 'rolling-restart' ? '|master_link_down_since_seconds:[0-9]' : '';
  const kinds = {
    synced: ask(`info replication | grep -qE "^(role:master|master_link_status:up${orSynced})"`),
    ping: ask('ping'),
    tcp: { tcpSocket: { port: 'redis' } },
  };
  const { cli, sentinels } = namesOf(design);
  const failover = `${cli} -h ${peerSentinel(design)}.${sentinels} -p ${sentinelPort} sentinel failover ${masterName}`;
  const times = { periodSeconds, timeoutSeconds: 5 };
  // A probe that kills sooner than in a minute would be a second fault.
  const patient = { ...times, failureThreshold: 60 / periodSeconds };
  const initialDelaySeconds = design.readinessDelaySeconds || undefined;
  return {
    ...(readiness !== 'none' && {
      readinessProbe: { ...kinds[readiness], ...times, initialDelaySeconds },
    }),
    ...(liveness && { livenessProbe: { ...kinds[liveness], ...patient } }),
    ...(design.hasStartupProbe && { startupProbe: { ...kinds.tcp, ...patient } }),
    ...(design.hasWrongLivenessPort && {
      livenessProbe: { tcpSocket: { port: design.port + 1 }, periodSeconds: 1 },
    }),
    ...(design.hasUnpausedHandover && {
      lifecycle: { preStop: ask(`role | grep -q master && ${failover} && sleep 4`) },
    }),
  };
}

/** It leads to the server that reports the master's role. */
export function proxyConfig(design: Design): string {
  const { name } = namesOf(design);
  const login = ['  tcp-check send "AUTH $REDIS_PASSWORD\\r\\n"', '  tcp-check expect string +OK'];
  return text([
    'resolvers pods',
    '  parse-resolv-conf',
    '  hold valid 500ms',
    'listen master',
    '  mode tcp',
    `  bind :${design.proxyPort}`,
    ...['connect 1s', 'check 1s', 'client 24h', 'server 24h'].map((one) => `  timeout ${one}`),
    '  option tcp-check',
    ...(design.passwordIn ? login : []),
    '  tcp-check send "INFO replication\\r\\n"',
    '  tcp-check expect string role:master',
    '  default-server check inter 300ms fall 2 rise 1 resolvers pods init-addr none on-marked-down shutdown-sessions',
    ...[0, 1, 2].map((at) => `  server s${at} ${hostOf(design, `${name}-${at}`)}:${design.port}`),
  ]);
}
