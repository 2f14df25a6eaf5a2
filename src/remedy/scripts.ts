/** Snippets for a server's start script. A container without one gets a shell around its command. */

import type { ServerFacts } from '../model/server-facts.ts';
import { shell } from '../model/verdict/fix.ts';
import { modulesFolder } from '../rules/image-modules.ts';
import { ownValue } from './directives.ts';
import {
  asFlags,
  cliFor,
  envComment,
  inContainer,
  loginNote,
  podIp,
  podIpEntry,
  sentinelOf,
} from './forms.ts';
import { variableMark } from './goal.ts';
import { nothingToPaste, template, written } from './remedy.ts';
import { aroundStart, beforeStart, headlessNote, podHosts } from './script-forms.ts';

export const announcePodIp = template(
  inContainer(
    'env:',
    `  - ${podIpEntry}`,
    'args: # after those that it has',
    '  - --cluster-announce-ip',
    "  - '$(POD_IP)'",
  ),
  ({ server }) =>
    server.announcesPodIp
      ? nothingToPaste
      : written(asFlags(server, [`cluster-announce-ip ${variableMark}`], podIp(server))),
);

/** fix.patch writes the same command. */
export function rewriteCommand(variable: string, nodesConf: string): string {
  return String.raw`sed -i -E "/myself/s/^([^ ]+) [^ ,]*:([0-9]+)/\1 $${variable}:\2/" ${nodesConf}`;
}

const rewriteLines = (variable: string, nodesConf: string) => [
  `[ ! -s ${nodesConf} ] ||`,
  `  ${rewriteCommand(variable, nodesConf)}`,
];

/** Corrects the rewrite that a set-up has. One without it announces the address, as fix.patch does. */
export const rewriteOwnAddress = template(
  shell(
    '# before the server starts; POD_IP is status.podIP',
    ...rewriteLines('POD_IP', '/data/nodes.conf'),
  ),
  (setup) => {
    const { server } = setup;
    const { nodesConf, start } = server;
    if (nodesConf === null || start === null) return null;
    // An announced address replaces that of the file.
    const isWrong = 'cluster-announce-ip' in server.settings && !server.announcesPodIp;
    if (!nodesConf.isRewritten || isWrong) {
      const announced = announcePodIp.write(setup);
      const summary = "Pass the pod's address as cluster-announce-ip, as an argument";
      return announced?.snippet ? { ...announced, summary } : announced;
    }
    const variable = podIp(server);
    return written(
      shell(
        `# in place of the command that edits ${nodesConf.path}`,
        ...envComment(variable),
        ...rewriteLines(variable.name, nodesConf.path),
      ),
    );
  },
);

/** Only a member of a cluster meets its peers: `--cluster create` refuses nodes that know others. */
const meetLines = (cli: string, hosts: string, port: number, nodesConf: string) => [
  `if [ "$(grep -sc @ ${nodesConf})" -gt 1 ] 2>/dev/null; then`,
  '  for _ in $(seq 60); do',
  '    sleep 2',
  `    for host in ${hosts}; do`,
  `      ip=$(getent hosts "$host" | awk '{ print $1; exit }') || true`,
  `      [ -z "$ip" ] || ${cli} cluster meet "$ip" ${port} >/dev/null || true`,
  '    done',
  `    if ${cli} cluster info | grep -q cluster_state:ok; then break; fi`,
  '  done &',
  'fi',
];

export const meetPeers = template(
  shell(
    '# before the server starts; the names are those of the headless Service',
    ...meetLines('redis-cli', "$(seq 0 5 | sed 's/.*/redis-&.redis/')", 6379, '/data/nodes.conf'),
  ),
  ({ server }) => {
    const hosts = podHosts(server);
    if (hosts === null || server.nodesConf === null) return null;
    const lines = meetLines(cliFor(server), hosts, server.port, server.nodesConf.path);
    return written(beforeStart(server, [...headlessNote(server), ...loginNote(server), ...lines]));
  },
);

interface Asking {
  readonly hosts: string;
  readonly masterName: string;
  readonly sentinelCli: string;
  readonly serverCli: string;
  readonly port: number;
  readonly waitSeconds: number;
}

/**
 * A master that does not answer is this pod before its restart, or is about to be replaced. Starting
 * as that master without its data would empty the replicas, so it waits for the failover. Of several
 * answers the newest counts, because a Sentinel that has just started knows nothing.
 */
const askLines = ({ hosts, masterName, sentinelCli, serverCli, port, waitSeconds }: Asking) => [
  'ask_sentinels() {',
  `  for host in ${hosts}; do`,
  `    ${sentinelCli} -h "$host" --raw sentinel master ${masterName} 2>/dev/null |`,
  `      awk '/^NOAUTH/ { print } NR % 2 { key = $0; next } { m[key] = $0 }`,
  `        END { if (m["ip"]) print m["config-epoch"], m["num-slaves"], m["ip"] }'`,
  '  done | sort -k1,1nr -k2,2nr | head -n 1',
  '}',
  `for _ in $(seq ${waitSeconds}); do # outlasts down-after-milliseconds and the election`,
  '  answer=$(ask_sentinels) || true',
  '  case $answer in',
  "    '') break ;; # no Sentinel runs yet",
  "    NOAUTH*) echo 'the Sentinels need their password in REDISCLI_AUTH' >&2; exit 1 ;;",
  '  esac',
  `  named_master=$(echo "$answer" | cut -d ' ' -f 3)`,
  `  if ${serverCli} -h "$named_master" ping 2>&1 | grep -qE 'PONG|NOAUTH|LOADING'; then`,
  `    set -- "$@" --replicaof "$named_master" ${port}`,
  '    break',
  '  fi',
  "  case $answer in *' 0 '*) break ;; esac # no replica could take over",
  '  sleep 1',
  'done',
];

function waitSecondsFor(sentinel: ServerFacts): number {
  const value = ownValue(sentinel, 'sentinel down-after-milliseconds')?.split(' ').at(-1);
  return 2 * Math.ceil((Number(value) || 30_000) / 1000) + 60;
}

/** Null where only a Service leads to the pods. */
function hostsByPod(sentinel: ServerFacts): string | null {
  return sentinel.podDomain?.isHeadless || !sentinel.service ? podHosts(sentinel) : null;
}

export const askSentinelsAtStart = template(
  shell(
    '# in place of the command that starts the server; with a password, set REDISCLI_AUTH in env',
    'set -- redis-server /conf/redis.conf',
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
    const { server } = setup;
    const sentinel = sentinelOf(setup);
    if (!sentinel?.masterName) return null;
    // The Sentinel beside a starting server knows the least, so those of every workload are asked.
    const all = setup.servers.filter(
      ({ kind, masterName }) => kind === 'sentinel' && masterName === sentinel.masterName,
    );
    const hosts = [...new Set(all.flatMap((one) => hostsByPod(one) ?? one.service ?? []))].join(
      ' ',
    );
    if (hosts === '') return null;
    const lines = askLines({
      hosts,
      masterName: sentinel.masterName,
      sentinelCli: cliFor(server, sentinel, 'timeout 2 '),
      serverCli: cliFor(server, server, 'timeout 2 '),
      port: server.port,
      waitSeconds: waitSecondsFor(sentinel),
    });
    const notes = [
      ...new Set(all.filter(hostsByPod).flatMap(headlessNote)),
      ...loginNote(server, sentinel),
    ];
    return written(aroundStart(server, [...notes, ...lines]));
  },
);

export const announceHostName = template(
  shell(
    "# redis is the StatefulSet's headless Service",
    'exec redis-server /conf/redis.conf --replica-announce-ip "$HOSTNAME.redis"',
  ),
  ({ server }) => {
    if (server.podDomain === null) return null;
    const flag = `set -- "$@" --replica-announce-ip "$HOSTNAME.${server.podDomain.name}"`;
    return written(aroundStart(server, [...headlessNote(server), flag]));
  },
);

const idLine = (configPath: string) =>
  String.raw`printf '\nsentinel myid %s\n' "$(echo "$HOSTNAME" | sha1sum | cut -c 1-40)" >> ${configPath}`;

export const stableSentinelId = template(
  shell(
    '# when sentinel.conf is written; the pod of a StatefulSet keeps its name',
    idLine('/data/sentinel.conf'),
  ),
  ({ server }) => {
    if (server.kind !== 'sentinel' || server.configPath === null) return null;
    const snippet = beforeStart(server, [idLine(server.configPath)]);
    if (server.workload.kind === 'StatefulSet') return written(snippet);
    const caveat = `run the Sentinels as a StatefulSet, because the pods of a ${server.workload.kind} change their names`;
    return { snippet, caveat };
  },
);

export const execServer = template(shell('exec redis-server /conf/redis.conf'), ({ server }) => {
  const { start } = server;
  if (start === null) return null;
  if (start.form === 'arguments' || !start.staysAsParent || start.line === null)
    return nothingToPaste;
  const where = `# in ${start.script}, in place of the command that starts the server`;
  return { snippet: shell(where, `exec ${start.line}`) };
});

const dropModulesLine = (configPath: string) =>
  `sed -i '\\|^loadmodule "*${modulesFolder}|d' ${configPath}`;

export const dropSavedModules = template(
  shell(
    "# in the server's container, before docker-entrypoint.sh",
    dropModulesLine('/data/redis.conf'),
  ),
  ({ server }) =>
    server.configPath === null
      ? null
      : written(beforeStart(server, [dropModulesLine(server.configPath)])),
);
