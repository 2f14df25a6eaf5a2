/** Rules that compare a server with its predecessor. They are silent without one. */

import { declaredPodNames } from '../../kube/declared-pods.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { below } from '../../kube/resolved/origin.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import { type Snippet, shell } from '../../model/verdict/fix.ts';
import { cliFor, inNamedContainer, loginNote, quoted } from '../../remedy/forms.ts';
import { removedDataSafeguards } from '../../source/safeguards.ts';
import { persistentFolder } from '../../source/server/mistakes.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { dataFolderOf, settingValue } from '../../source/server/server.ts';
import { imageVersionOf, isUnknownRelease, refusesDataOf } from '../../source/server/version.ts';
import { serverFacts } from '../../source/server-facts.ts';
import { dataClaims, folderInClaim, isRenamed, sharedClaim } from '../predecessors.ts';
import { type LintRule, originOf } from '../rule.ts';
import { whenOnlyCopy } from '../severity.ts';
import { isOnlyReplica, mayBeReplica, type Subject } from '../subject.ts';
import { limitBelowMaxmemoryRule } from './capacity.ts';
import { oldProbeRule } from './readiness.ts';

/** Whether the new server starts in the folder that the old one saved its data to. */
function inheritsFiles(server: Subject, previous: Subject): boolean {
  const [from, to] = [persistentFolder(previous), persistentFolder(server)];
  if (from === null || to === null || persistenceOf(previous).acrossCrash !== true) return false;
  const claim = sharedClaim(server, previous);
  // Without a claim, the volume is a hostPath or the like.
  if (claim === undefined)
    return from === to && [previous, server].flatMap(dataClaims).length === 0;
  const [old, next] = [folderInClaim(previous, claim), folderInClaim(server, claim)];
  return old === next && (old !== null || (from === to && !isRenamed(server, previous)));
}

/** Without the preamble, an append-only file has only commands, and is loaded instead of the RDB. */
function loadsOnlyCommands(server: Subject): boolean {
  return (
    settingValue(server, 'appendonly') === true &&
    settingValue(server, 'aof-use-rdb-preamble') === false
  );
}

/** Whether a script hides where a server with a claim saves, as in most charts. */
function mayInheritFiles(server: Subject, previous: Subject): boolean {
  const isHidden = [
    dataFolderOf(previous),
    dataFolderOf(server),
    persistenceOf(previous).acrossCrash,
  ].includes(null);
  return (
    isHidden &&
    sharedClaim(server, previous) !== undefined &&
    persistenceOf(previous).acrossCrash !== false
  );
}

/** Whether the images' tags leave open that the new server refuses the old one's format. */
function mayRefuseFormat(server: Subject, previous: Subject): boolean {
  if (server.container.spec.image === previous.container.spec.image) return false;
  const [to, from] = [imageVersionOf(server), imageVersionOf(previous)];
  if (!to || !from) return true;
  const atWorst = refusesDataOf({ ...to, newest: to.pulled }, { ...from, oldest: from.newest });
  return atWorst !== false && refusesDataOf(to, from) === false;
}

/** What decides whether the new server loads the old one's files, and lint cannot read. */
function hiddenSettings(server: Subject, previous: Subject, claim: string): readonly string[] {
  const both = [previous, server];
  const [from, to] = both.map((one) => settingValue(one, 'appendonly'));
  const isHidden = {
    dir: both.some((one) => dataFolderOf(one) === null || folderInClaim(one, claim) === null),
    appendonly: from === null || to === null,
    save: from !== to && persistenceOf(previous).snapshots === null,
    version: mayRefuseFormat(server, previous),
  };
  return Object.entries(isHidden).flatMap(([name, hidden]) => (hidden ? name : []));
}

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

function inEveryPod(previous: Subject, script: (cli: string) => readonly string[]): Snippet | null {
  const selector = ({ labels }: ServerFacts) =>
    Object.entries(labels)
      .map((label) => label.join('='))
      .join(',');
  return inRunningPods(
    previous,
    (facts, kubectl) => `$(${kubectl} get pods -l ${selector(facts)} -o name)`,
    script,
  );
}

function writeAppendOnlyFiles(previous: Subject): Snippet | null {
  return inEveryPod(previous, (cli) => [
    `${cli} config set appendonly yes | grep OK`,
    `while ${cli} info persistence | grep -qE "^aof_rewrite_(in_progress|scheduled):1"; do sleep 1; done`,
    `${cli} info persistence | grep aof_last_bgrewrite_status:ok`,
  ]);
}

/** A lone pod may name a master in a script that serves any number of pods. */
function syncsFrom(server: Subject, previous: Subject): boolean {
  const hasPeer = server.namespace.onlyServer === null && previous.namespace.onlyServer === null;
  return hasPeer && !isRenamed(server, previous) && mayBeReplica(previous) && mayBeReplica(server);
}

const movesSlots = /\b(reshard|rebalance|setslot|migrateslots)\b/i;

/** Only the required check applies this rule, which says nothing of the rollout itself. */
export const safeguardRule: LintRule = {
  id: 'data-safeguard-removed',
  description: "with --base, a change removes a server's persistence, its claim or its write fence",
  severity: 'error',
  fix: { summary: 'Keep the safeguard; for a cache, first merge assert.loss: any into the plan' },
  confirm: '--fault upgrade',
  of: 'data',
  check(server, previous) {
    if (!previous || server.replicas === 0 || isOnlyReplica(server)) return null;
    const removed = removedDataSafeguards(previous, server);
    if (!removed[0]) return null;
    return {
      origin: originOf(server, removed[0].setting),
      message: `this change removes ${removed.map(({ text }) => text).join(' and ')} of ${objectName(server.workload)}, so a later failure can lose writes that the base would keep`,
    };
  },
};

/** The required check finds this in its runs. It is listed with the rules, whose waiver it shares. */
export const regressionRule = {
  id: 'failover-regressed',
  severity: {
    errorWhen: 'noise cannot explain the difference',
  },
  description: 'with run --base, the change makes a failover worse than it is in the base',
  fix: { summary: 'Undo that part of the change, or accept its effect with a waiver' },
} as const;

export const upgradeRules: readonly LintRule[] = [
  {
    id: 'older-server-on-newer-data',
    description:
      "the next release's server cannot read the RDB format of the one before, or is older than one that this tool does not know",
    severity: {
      errorWhen:
        'the manifests show that the server loads RDB data from a claim, or syncs from a master of the old version',
      isError: (server, previous) =>
        (inheritsFiles(server, server) && !loadsOnlyCommands(server)) ||
        (previous !== undefined && syncsFrom(server, previous)),
    },
    fix: {
      summary:
        'Keep the version, or copy the keys to a new set-up with a tool that sends commands instead of RDB data',
    },
    confirm: '--fault upgrade',
    of: 'data',
    check(server, previous) {
      const [to, from] = [imageVersionOf(server), previous && imageVersionOf(previous)];
      const refuses = to && from && refusesDataOf(to, from);
      if (!previous || !to || !from || refuses === false) return null;
      if (settingValue(server, 'rdb-version-check') === 'relaxed') return null;
      const readsRdb = !(loadsOnlyCommands(previous) && loadsOnlyCommands(server));
      const loadsFiles = readsRdb && inheritsFiles(server, previous);
      const syncs = syncsFrom(server, previous);
      if (!loadsFiles && !syncs && !(readsRdb && mayInheritFiles(server, previous))) return null;
      const files = loadsFiles ? `the data in ${persistentFolder(server)}` : 'any saved data';
      const { name, origin } = server.container;
      const unknown = [from, to].find(isUnknownRelease)?.name;
      const claim = refuses
        ? `does not read the RDB format of ${from.name}:`
        : `may not read the RDB format of ${from.name}, since this tool does not know ${unknown}. If it does not,`;
      return {
        origin: below(origin, 'image'),
        message: `${to.name} ${claim} after the upgrade the server cannot load ${files}${syncs ? ', nor sync from a master that is not replaced yet' : ''}`,
        // Another chart's scripts may not work in the old image.
        snippet: isRenamed(server, previous)
          ? null
          : inNamedContainer(name, `image: ${quoted(String(previous.container.spec.image))}`),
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
      if (isRenamed(server, previous)) return null;
      const kept = new Set(declaredPodNames(server.workload));
      const removed = declaredPodNames(previous.workload).filter((pod) => !kept.has(pod));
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
      const [from, to] = [previous, server].map((one) => settingValue(one, 'appendonly'));
      if (from !== false || to !== true) return null;
      return {
        origin: originOf(server, 'appendonly'),
        message: `with appendonly newly on, the server ignores the snapshot in ${persistentFolder(server)} and starts empty`,
        snippet: writeAppendOnlyFiles(previous),
      };
    },
  },
  {
    id: 'appendonly-switched-off',
    description: 'the next release turns appendonly off, and the server before writes no snapshot',
    severity: whenOnlyCopy,
    fix: {
      summary:
        'Keep appendonly on, or give the running servers a save point so that they write a snapshot as they stop',
    },
    confirm: '--fault upgrade',
    of: 'data',
    check(server, previous) {
      if (!previous || isOnlyReplica(server) || !inheritsFiles(server, previous)) return null;
      if (settingValue(server, 'appendonly') !== false) return null;
      const { snapshots, savesOnRequest } = persistenceOf(previous);
      if (snapshots !== false || savesOnRequest) return null;
      const origin = originOf(server, 'appendonly');
      const message = `with appendonly now off, the server ignores the append-only file in ${persistentFolder(server)}, and the one before has no save points, so it starts without the data`;
      const [to, from] = [imageVersionOf(server), imageVersionOf(previous)];
      // A snapshot in a format that it refuses would keep the new server from starting.
      if (to && from && refusesDataOf(to, from) !== false)
        return { origin, message: `${message}; solve older-server-on-newer-data first` };
      // One SAVE would miss the writes that follow it.
      const snippet = inEveryPod(previous, (cli) => [`${cli} config set save "300 1" | grep OK`]);
      return { origin, message, snippet };
    },
  },
  {
    id: 'claim-takeover-unchecked',
    description:
      "another workload or an older version takes over a server's claim, and lint cannot tell whether it loads the files",
    severity: 'warning',
    fix: {
      summary:
        'Give both servers the same folder and appendonly, pin their versions, and rehearse the takeover as in docs/replace-a-chart.md',
    },
    confirm: '--fault upgrade',
    of: 'data',
    check(server, previous) {
      if (!previous || persistenceOf(previous).acrossCrash === false) return null;
      const claim = sharedClaim(server, previous);
      const hidden = claim === undefined ? [] : hiddenSettings(server, previous, claim);
      const [to, from] = [imageVersionOf(server), imageVersionOf(previous)];
      if (!isRenamed(server, previous)) {
        const isOlder = to && from && refusesDataOf(to, { ...from, oldest: from.newest });
        if (!isOlder || !hidden.includes('version')) return null;
        return {
          origin: below(server.container.origin, 'image'),
          message: `${to.name} cannot load the data on claim ${claim} if the old tag has pulled a version with a newer RDB format; ask the running server for its version`,
        };
      }
      if (hidden.length === 0) return null;
      return {
        origin: below(server.container.origin, 'volumeMounts'),
        message: `it takes over claim ${claim} from ${objectName(previous.workload)}, and may start empty or refuse the files: lint cannot compare their ${hidden.join(', ')}`,
      };
    },
  },
  limitBelowMaxmemoryRule,
  oldProbeRule,
  safeguardRule,
];
