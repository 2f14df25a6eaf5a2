/** The remedy for a server that takes its role without asking the Sentinels. */
import type { ServerFacts } from '../model/server-facts.ts';
import { shell } from '../model/verdict/fix.ts';
import { ownValue } from './directives.ts';
import { cliFor, loginNote, sentinelOf, whichLogin } from './forms.ts';
import { patientStartup } from './probes.ts';
import {
  type Correction,
  type Hazard,
  type OwnSetup,
  type Remedy,
  remedy,
  together,
} from './remedy.ts';
import { atStart, headlessNote, monitoredPod, podHosts, whetherHeadless } from './script-forms.ts';
import { addingToConf } from './sentinels.ts';

interface SentinelQuery {
  readonly hosts: string;
  /** Null for Sentinels with one master, whose name a script fills in. */
  readonly masterName: string | null;
  readonly sentinelCli: string;
  readonly serverCli: string;
  readonly port: number;
  readonly waitSeconds: number;
}

const askFunction = (hosts: string, sentinelCli: string) => [
  'ask_sentinels() {',
  `  for host in ${hosts}; do`,
  `    ${sentinelCli} -h "$host" --raw sentinel "$@" 2>/dev/null || true`,
  '  done',
  '}',
];

/**
 * A master that does not answer is this pod before its restart, or is about to be replaced. Starting
 * as that master without its data would empty the replicas, so it waits for the failover. Of several
 * answers the newest counts, because a Sentinel that has just started knows nothing.
 */
const askLines = ({
  hosts,
  masterName,
  sentinelCli,
  serverCli,
  port,
  waitSeconds,
}: SentinelQuery) => [
  '# Follow the master that the Sentinels name. While it does not answer, wait for the failover.',
  ...askFunction(hosts, sentinelCli),
  `ask_until=$(($(date +%s) + ${waitSeconds}))`,
  'while [ "$(date +%s)" -lt "$ask_until" ]; do',
  '  # Without DNS no Sentinel answers, as on the first start. getent then exits with 2.',
  '  dns_status=0; getent hosts kubernetes.default.svc >/dev/null 2>&1 || dns_status=$?',
  `  answer=$(ask_sentinels ${masterName === null ? 'masters' : `master ${masterName}`} | awk '`,
  '    /^NOAUTH/ { print } { m[key] = $0; key = $0 }',
  `    key == "quorum" { print m["config-epoch"], m["num-slaves"], m["ip"], m["name"] }' |`,
  '    sort -k1,1n -k2,2n | tail -n 1)',
  '  case $answer in',
  `    '') [ "$dns_status" = 2 ] || break; sleep 1; continue ;; # no Sentinel runs yet, or DNS fails`,
  "    NOAUTH*) echo 'the Sentinels need their password in REDISCLI_AUTH' >&2; exit 1 ;;",
  '  esac',
  `  named_master=$(echo "$answer" | cut -d ' ' -f 3)`,
  `  if ${serverCli} -h "$named_master" ping 2>&1 | grep -qE 'PONG|NOAUTH|LOADING'; then`,
  `    set -- "$@" --replicaof "$named_master" ${port}`,
  '    break',
  '  fi',
  `  master_name=$(echo "$answer" | cut -d ' ' -f 4)`,
  '  # Without a live replica, no failover will come.',
  '  ask_sentinels slaves "$master_name" |',
  `    awk 'key == "flags" && !/s_down/ { up = 1 } { key = $0 } END { exit !up }' || break`,
  '  # A quorum has missed the master for 10 s. Restarted Sentinels may be unable to replace it.',
  `  if ask_sentinels master "$master_name" | awk 'key == "s-down-time" && $0 > 10000 { n++ }`,
  `    key == "quorum" { q = $0 } { key = $0 } END { exit !(n > 1 && n >= q) }'; then`,
  `    for host in ${hosts}; do`,
  `      if ${sentinelCli} -h "$host" sentinel failover "$master_name" 2>&1 | grep -qE '^OK|INPROG'; then break; fi`,
  '    done',
  '  fi',
  '  sleep 1',
  'done',
];

/**
 * Makes a Sentinel that restarts with its server learn the replicas from the other Sentinels. Host
 * names keep their spelling, to avoid duplicate entries. IP addresses are skipped, as they may be
 * stale.
 */
function learningReplicas(sentinel: ServerFacts, server: ServerFacts): Correction | null {
  const { masterName, workload, script } = sentinel;
  const hosts = hostsByPod(sentinel);
  if (workload.name !== server.workload.name || !monitoredPod(sentinel, server)) return null;
  if (!hosts || !masterName || script?.asksPeers || loginNote(sentinel).length > 0) return null;
  return addingToConf(sentinel, (path) => [
    '# A master that is down cannot list its replicas, so take them from the other Sentinels.',
    ...askFunction(hosts, cliFor(sentinel, sentinel, 'timeout 2 ')),
    `for known in $({ ask_sentinels master ${masterName}; ask_sentinels slaves ${masterName}; } |`,
    `  awk 'key == "ip" && /-/ { print } { key = $0 }'); do`,
    `  if getent hosts "$known" && ! grep -q " ${masterName} \${known%%.*}[. ]" ${path}; then`,
    String.raw`    printf '\nsentinel known-replica ${masterName} %s ${server.port}\n' "$known" >> ${path}`,
    '  fi',
    'done',
  ]);
}

/** The wait outlasts down-after-milliseconds and the election. */
function waitSecondsFor(sentinel: ServerFacts): number {
  const value = ownValue(sentinel, 'sentinel down-after-milliseconds')?.split(' ').at(-1);
  return 2 * Math.ceil((Number(value) || 30_000) / 1000) + 60;
}

/** Null where only a Service leads to the pods. */
function hostsByPod(sentinel: ServerFacts): string | null {
  return sentinel.podDomain?.isHeadless || !sentinel.service ? podHosts(sentinel) : null;
}

/** Where nothing else makes replicas, each pod that starts before the Sentinels would stay a master. */
function firstRoleLines(server: ServerFacts, sentinel: ServerFacts): readonly string[] {
  const first = monitoredPod(sentinel, server);
  if (!first || 'replicaof' in server.settings || !server.script?.hasPodHostName) return [];
  return [
    `# Unless the Sentinels name another, ${first.pod} is the master.`,
    `[ "$HOSTNAME" = ${first.pod} ] || set -- "$@" --replicaof ${first.pod}.${first.domain} ${server.port}`,
  ];
}

function monitors(sentinel: ServerFacts, server: ServerFacts): boolean {
  const { monitoredServices = [] } = sentinel;
  return (
    monitoredPod(sentinel, server) !== null ||
    monitoredServices.some((name) => server.services?.includes(name))
  );
}

const becomingReplicas: Hazard = {
  kind: 'other',
  reason:
    'a pod that is a master of its own today becomes a replica: it drops its keys, and refuses the writes of any client that does not ask the Sentinels',
  trap: 'Keys that only such a pod has must first reach the master that the Sentinels monitor',
};

/** A liveness probe would end the wait, which would begin again with each restart. */
function withTimeToWait(asking: Correction, setup: OwnSetup, waitSeconds: number): Correction {
  const probe =
    setup.server.probes.startupSeconds > waitSeconds ? null : patientStartup.write(setup);
  if (!probe?.goals) return asking;
  return together(asking, probe, `a startup probe must allow for a wait of ${waitSeconds} s`);
}

/** A run cannot tell what a script does with the answer. */
const despiteAsking =
  "The pod asks its peers already, so let it follow the master that they name, and wait for the failover while the Sentinels name this pod or do not answer, in the server's own container; an init container does not run again after a crash";

const askAtStart = remedy(
  { id: 'ask-sentinels', title: 'Ask the Sentinels for the master before the server starts' },
  shell(
    '# in place of the command that starts the server; with a password, set REDISCLI_AUTH in env',
    'set -- redis-server /conf/redis.conf # that command, with all its arguments',
    ...askLines({
      hosts: 'sentinel-0.sentinel sentinel-1.sentinel sentinel-2.sentinel',
      masterName: 'mymaster',
      sentinelCli: 'timeout 2 redis-cli -p 26379',
      serverCli: 'timeout 2 redis-cli',
      port: 6379,
      waitSeconds: 120,
    }),
    'exec "$@"',
  ),
  (setup) => {
    const { server, servers } = setup;
    const sentinel = servers.find((one) => monitors(one, server)) ?? sentinelOf(setup);
    if (!sentinel || !(sentinel.masterName || sentinel.script?.monitor)) return null;
    // The Sentinel beside a starting server knows the least, so those of every workload are asked.
    const all = servers.filter(
      ({ kind, masterName }) => kind === 'sentinel' && masterName === sentinel.masterName,
    );
    const hosts = new Set(all.flatMap((one) => hostsByPod(one) ?? one.service ?? []));
    if (hosts.size === 0) return null;
    const waitSeconds = waitSecondsFor(sentinel);
    const lines = askLines({
      hosts: [...hosts].join(' '),
      masterName: sentinel.masterName,
      sentinelCli: cliFor(server, sentinel, 'timeout 2 '),
      serverCli: cliFor(server, server, 'timeout 2 '),
      port: server.port,
      waitSeconds,
    });
    const unnamed = [...new Set(all.filter(hostsByPod).flatMap(headlessNote))];
    const login = loginNote(server, sentinel);
    const firstRole = firstRoleLines(server, sentinel);
    const asking = atStart(server, {
      lines: [...firstRole, ...lines],
      addsArguments: true,
    });
    if (asking === null) return null;
    // A server that these Sentinels do not watch would lose its data as a replica of their master.
    const isWatched =
      'replicaof' in server.settings ||
      monitors(sentinel, server) ||
      all.some(({ workload }) => workload.name === server.workload.name);
    if (server.script?.asksPeers) return { showsExample: true, summary: despiteAsking };
    const whole = together(
      withTimeToWait(asking, setup, waitSeconds),
      learningReplicas(sentinel, server) ?? {},
      'a Sentinel that starts must learn the replicas from the others',
    );
    if (!isWatched) {
      const { kind, name } = server.workload;
      const question = `Does the ${kind} ${name} belong to these Sentinels? sentinel monitor names none of its pods; if it does not, test it by itself`;
      return { ...whole, question };
    }
    const startsAsMaster = monitors(sentinel, server) && !('replicaof' in server.settings);
    return {
      ...whole,
      ...(startsAsMaster && Number(server.replicas) > 1 && { migration: becomingReplicas }),
      ...(login.length > 0 && { question: whichLogin }),
      ...(unnamed.length > 0 && { question: whetherHeadless }),
    };
  },
);

export const askSentinelsAtStart: Remedy = { ...askAtStart, asksSentinels: true };
