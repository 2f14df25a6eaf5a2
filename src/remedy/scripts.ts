/** Remedies for a server's start, and for the addresses in a Cluster. */

import { modulesFolder } from '../expectations/image-modules.ts';
import { shell } from '../model/verdict/fix.ts';
import { ownValue, settingGoal } from './directives.ts';
import { fields } from './fields.ts';
import { cliFor, inContainer, loginNote, podIp, whichLogin } from './forms.ts';
import { variableMark } from './goal.ts';
import { remedy } from './remedy.ts';
import { atStart, headlessNote, podHosts, whetherHeadless } from './script-forms.ts';
import { settingRemedy } from './settings.ts';

export const announcePodIp = remedy(
  { id: 'announce-pod-ip', title: "Announce the pod's IP address at every start" },
  inContainer(
    'env:',
    '  - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }',
    'args: # after those that it has',
    '  - --cluster-announce-ip',
    "  - '$(POD_IP)'",
  ),
  ({ server }) => {
    if (server.announcesPodIp) return { inForce: "the pod's address in cluster-announce-ip" };
    const line = `cluster-announce-ip ${variableMark}`;

    const fixed = ownValue(server, 'cluster-announce-ip') ?? '';
    const mayBeMeant = fixed.includes('.') && !fixed.startsWith('127.') && fixed !== '0.0.0.0';
    return (
      server.start && {
        goals: [settingGoal(server, line, podIp(server))],
        ...(mayBeMeant && { question: `Can all clients do without the address ${fixed}?` }),
      }
    );
  },
);

export const endpointsByIp = settingRemedy(
  { id: 'endpoints-by-ip', title: "Give clients the nodes' IP addresses" },
  'cluster-preferred-endpoint-type ip',
);

export function rewriteCommand(variable: string, nodesConf: string): string {
  return String.raw`sed -i -E "/myself/s/^([^ ]+) [^ ,]*:([0-9]+)/\1 $${variable}:\2/" ${nodesConf}`;
}

/** Corrects the rewrite that a set-up has. One without it announces the address. */
export const rewriteOwnAddress = remedy(
  {
    id: 'rewrite-own-address',
    title: "Replace the whole address in nodes.conf, and only in the node's own line",
  },
  shell(
    '# before the server starts; POD_IP is status.podIP',
    '[ ! -s /data/nodes.conf ] ||',
    `  ${rewriteCommand('POD_IP', '/data/nodes.conf')}`,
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
      return announced?.goals ? { ...announced, summary, title: announcePodIp.title } : announced;
    }
    const variable = podIp(server);
    const { name, fieldPath } = variable;
    const value = { name, valueFrom: { fieldRef: { fieldPath } } };
    const defined = fields(server, { of: 'container' }, { kind: 'entry', path: ['env'], value });
    return {
      goals: [
        ...(fieldPath ? defined.goals : []),
        { kind: 'rewrite', server, command: rewriteCommand(name, nodesConf.path) },
      ],
    };
  },
);

/** Only a member of a cluster meets its peers: `--cluster create` refuses nodes that know others. */
const meetLines = (cli: string, hosts: string, port: number, nodesConf: string) => [
  '# The peers may have new addresses, so a member of the cluster looks them up by name.',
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

export const meetPeers = remedy(
  { id: 'meet-peers', title: 'Meet the peers by their DNS names after each start' },
  shell(
    '# before the server starts; the names are those of the headless Service',
    ...meetLines('redis-cli', "$(seq 0 5 | sed 's/.*/redis-&.redis/')", 6379, '/data/nodes.conf'),
  ),
  ({ server }) => {
    const hosts = podHosts(server);
    if (hosts === null || server.nodesConf === null) return null;
    const lines = meetLines(cliFor(server), hosts, server.port, server.nodesConf.path);
    const [unnamed, login] = [headlessNote(server), loginNote(server)];
    const meeting = atStart(server, { lines });
    if (meeting === null) return null;
    if (server.script?.meetsPeers) return { showsExample: true };
    if (unnamed.length > 0) return { ...meeting, question: whetherHeadless };
    return { ...meeting, ...(login.length > 0 && { question: whichLogin }) };
  },
);

export const execServer = remedy(
  { id: 'exec-server', title: 'Start the server with exec' },
  shell('exec redis-server /conf/redis.conf'),
  ({ server }) => {
    const { start, script } = server;
    if (start === null) return null;
    if (start.form === 'arguments' || !start.staysAsParent)
      return { inForce: 'the server as the first process' };
    const goals = [{ kind: 'signal', server }] as const;
    if (script?.isInBackground) {
      const title = 'Pass SIGTERM on to the server';
      const summary = `${title}, in a script that ends with wait`;
      return { goals, title, summary };
    }
    return { goals };
  },
);

const dropModulesLine = (configPath: string) =>
  `sed -i '\\|^loadmodule "*${modulesFolder}|d' ${configPath}`;

export const dropSavedModules = remedy(
  { id: 'drop-saved-modules', title: "Remove the image's modules from the file before each start" },
  shell(
    "# in the server's container, before docker-entrypoint.sh",
    dropModulesLine('/data/redis.conf'),
  ),
  ({ server }) =>
    server.configPath === null
      ? null
      : atStart(server, { lines: [dropModulesLine(server.configPath)] }),
);
