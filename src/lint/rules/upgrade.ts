/** Rules that compare a server with itself in the release before. They are silent without one. */

import { valueAt } from '../../model/json-value.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import { type Snippet, shell } from '../../model/verdict/fix.ts';
import { cliFor, inNamedContainer, loginNote, quoted } from '../../remedy/forms.ts';
import { persistentFolder } from '../../source/server/mistakes.ts';
import { below } from '../../source/server/pod.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { imageVersionOf, refusesDataOf } from '../../source/server/version.ts';
import { serverFacts } from '../../source/server-facts.ts';
import { type LintRule, originOf } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, isReplicated, type Subject } from '../subject.ts';
import { claimMounts } from './claims.ts';
import { persists } from './storage.ts';

/** Whether the new server starts in the folder that the old one saved its data to. */
function inheritsFiles(server: Subject, previous: Subject): boolean {
  const folder = persistentFolder(previous);
  return folder !== null && folder === persistentFolder(server) && persists(previous) === true;
}

/** Without the preamble, an append-only file has only commands, and is loaded instead of the RDB. */
function loadsOnlyCommands(server: Subject): boolean {
  return (
    settingValue(server, 'appendonly', 'no') === 'yes' &&
    settingValue(server, 'aof-use-rdb-preamble', 'yes') === 'no'
  );
}

/** Whether a script hides where a server with a claim saves, as in most charts. */
function mayInheritFiles(server: Subject, previous: Subject): boolean {
  const isHidden = dataFolderOf(previous) === null || persists(previous) === null;
  const hasClaims = [previous, server].every((one) => claimMounts(one).length > 0);
  return isHidden && hasClaims && persists(previous) !== false;
}

function podNames({ workload, replicas }: Subject): readonly string[] {
  const start = Number(valueAt(workload, ['spec', 'ordinals', 'start']) ?? 0);
  const length = Math.min(replicas ?? 0, maxPods);
  return Array.from({ length }, (_, at) => `${workload.metadata.name}-${start + at}`);
}

/** The most that a cluster is meant to have; `replicas` may be any number in a manifest. */
const maxPods = 1000;

/** A loop that runs `script` in some pods of the release that is running. */
function inRunningPods(
  previous: Subject,
  pods: (facts: ServerFacts, kubectl: string) => string,
  script: (cli: string, facts: ServerFacts) => readonly string[],
): Snippet | null {
  const facts = serverFacts(previous, previous.selectedBy);
  if (facts === null) return null;
  const { namespace } = facts.workload;
  const kubectl = namespace === null ? 'kubectl' : `kubectl -n ${namespace}`;
  return shell(
    '# before the upgrade, while the old release runs',
    ...loginNote(facts),
    `for pod in ${pods(facts, kubectl)}; do`,
    `  ${kubectl} exec "$pod" -c ${facts.container} -- sh -ec '`,
    ...script(cliFor(facts), facts).map((line) => `    ${line}`),
    "  '",
    'done',
  );
}

/** Rebalancing gives no slots to a master that has none, and leaves a replica as it is. */
function emptyMasters(previous: Subject, removed: readonly string[]): Snippet | null {
  return inRunningPods(
    previous,
    () => removed.join(' '),
    (cli, { port }) => [
      `id=$(${cli} cluster myid)`,
      `${cli} --cluster rebalance 127.0.0.1:${port} --cluster-weight "$id=0"`,
    ],
  );
}

function writeAppendOnlyFiles(previous: Subject): Snippet | null {
  const selector = ({ labels }: ServerFacts) =>
    Object.entries(labels)
      .map((label) => label.join('='))
      .join(',');
  return inRunningPods(
    previous,
    (facts, kubectl) => `$(${kubectl} get pods -l ${selector(facts)} -o name)`,
    (cli) => [
      `${cli} config set appendonly yes | grep OK`,
      `while ${cli} info persistence | grep -qE "^aof_rewrite_(in_progress|scheduled):1"; do sleep 1; done`,
      `${cli} info persistence | grep aof_last_bgrewrite_status:ok`,
    ],
  );
}

const movesSlots = /\b(reshard|rebalance|setslot|migrateslots)\b/i;

export const upgradeRules: readonly LintRule[] = [
  {
    id: 'older-server-on-newer-data',
    description: "the next release's server cannot read the RDB format of the one before",
    severity: {
      errorWhen: 'the manifests show that the server loads RDB data from a claim',
      isError: (server) => inheritsFiles(server, server) && !loadsOnlyCommands(server),
    },
    fix: {
      summary:
        'Keep the version, or copy the keys to a new set-up with a tool that sends commands instead of RDB data',
    },
    confirm: '--fault upgrade',
    of: 'data',
    check(server, previous) {
      const [to, from] = [imageVersionOf(server), previous && imageVersionOf(previous)];
      if (!previous || !to || !from || !refusesDataOf(to, from)) return null;
      if (settingValue(server, 'rdb-version-check', 'strict') === 'relaxed') return null;
      const readsRdb = !(loadsOnlyCommands(previous) && loadsOnlyCommands(server));
      const loadsFiles = readsRdb && inheritsFiles(server, previous);
      const syncs = isReplicated(previous) && isReplicated(server);
      if (!loadsFiles && !syncs && !(readsRdb && mayInheritFiles(server, previous))) return null;
      const files = loadsFiles ? `the data in ${persistentFolder(server)}` : 'any saved data';
      const { name, origin } = server.container;
      return {
        origin: below(origin, 'image'),
        message: `${to.name} does not read the RDB format of ${from.name}: after the upgrade the server cannot load ${files}${syncs ? ', nor sync from a master that is not replaced yet' : ''}`,
        snippet: inNamedContainer(name, `image: ${quoted(String(previous.container.spec.image))}`),
      };
    },
  },
  {
    id: 'scale-in-drops-slots',
    description: 'the next release removes pods of a cluster, and nothing moves their slots',
    severity: 'warning',
    fix: { summary: 'Move the slots off these pods before the upgrade' },
    confirm: '--fault upgrade',
    of: 'data',
    check(server, previous) {
      if (!previous?.isCluster || server.workload.kind !== 'StatefulSet') return null;
      const kept = new Set(podNames(server));
      const removed = podNames(previous).filter((pod) => !kept.has(pod));
      const isHandled = [server, previous].some(({ namespace }) => namespace.mentions(movesSlots));
      if (removed.length === 0 || isHandled) return null;
      return {
        origin: { object: server.workload, path: ['spec', 'replicas'] },
        message: `the upgrade removes ${removed.join(', ')}, and nothing moves slots first: any pod may be a master by then, and the slots of a master that goes with its replicas are lost with their keys`,
        snippet: emptyMasters(previous, removed),
      };
    },
  },
  {
    id: 'appendonly-switched-on',
    description: 'the next release turns appendonly on, so the server ignores its snapshot',
    severity: whenOnlyCopy,
    fix: { summary: 'Let the running servers write their append-only files before the upgrade' },
    confirm: '--fault upgrade',
    of: 'data',
    check(server, previous) {
      if (!previous || isOnlyReplica(server) || !inheritsFiles(server, previous)) return null;
      const [from, to] = [previous, server].map((one) => settingValue(one, 'appendonly', 'no'));
      if (from !== 'no' || to !== 'yes') return null;
      return {
        origin: originOf(server, 'appendonly'),
        message: `with appendonly newly on, the server ignores the snapshot in ${persistentFolder(server)} and starts empty`,
        snippet: writeAppendOnlyFiles(previous),
      };
    },
  },
];
