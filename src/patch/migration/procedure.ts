/** Chooses the one procedure for all risks of a patch. */

import { rolloutObstacle } from '../../fault/pods/rolling-restart.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import { hiding } from '../../redact/filter.ts';
import { exceptOwnWords } from '../../redact/own-words.ts';
import type { Redact } from '../../redact/redact.ts';
import { rollOneByOne } from '../../remedy/cautions.ts';
import type { Hazard } from '../../remedy/remedy.ts';
import { namedNamespace } from '../../remedy/workload.ts';
import { likelyLines } from '../../source/server/likely.ts';
import { hasDataVolume } from '../../source/server/persistence.ts';
import type { Source } from '../../source/source.ts';
import type { MadeChange } from '../ports.ts';
import { untestedOverlaysOf } from '../written-fix.ts';
import { checkArrival } from './arrival.ts';
import { type Evidence, evidenceOf, type Quoting } from './evidence.ts';
import {
  type Hooks,
  hooksOf,
  planWithoutHooks,
  runSkippedHooks,
  unseenHooks,
  withoutHooks,
} from './hooks.ts';
import { type Comparison, emptiedServers, getsNewPods, type Risk, risksOf } from './risks.ts';
import type { ServerChange } from './servers.ts';
import { accessLines, kubeLines } from './shell.ts';
import type { Step } from './steps.ts';
import * as steps from './steps.ts';

export interface Migration {
  /** The names of the workloads that the steps are for. */
  readonly workloads: readonly string[];
  readonly reasons: readonly string[];
  readonly traps: readonly string[];
  /** Otherwise the steps only take a copy. */
  readonly isTested: boolean;
  /** One or two sentences. */
  readonly summary: string;
  readonly steps: readonly Step[];
  readonly wayBack: readonly Step[];
}

export interface MigrationInput {
  readonly changes: readonly MadeChange[];
  readonly servers: readonly ServerChange[];
  readonly comparisons: readonly Comparison[];
  /** What the runs have shown. */
  readonly observed: readonly Risk[];
  readonly isRolloutTested: boolean;
  readonly mayLoseData: boolean;
  readonly before: Source;
  readonly after: Source;
  /** The fields that differ at each rendering. */
  readonly random: ReadonlySet<string>;
  readonly redact: Redact;
}

/** The servers at risk, with what the procedures ask about them. */
interface Scope {
  readonly servers: readonly [ServerChange, ...ServerChange[]];
  readonly connect: readonly Step[];
  has(kind: Hazard['kind'], server?: ServerChange): boolean;
}

/** How the owner deploys either version of the files, and what shows that it has arrived. */
interface Deployment {
  readonly evidence: Readonly<Record<steps.Way, Evidence>>;
  readonly hooks: Hooks;
  readonly isChart: boolean;
}

type Procedure = Pick<Migration, 'summary' | 'steps' | 'wayBack'>;

/** Null for a patch that can simply be rolled out. */
export function migrationFor(input: MigrationInput): Migration | null {
  const data = input.servers.filter(({ before }) => before.facts.kind === 'data');
  const stated = risksOf(input.changes, input.comparisons);
  const emptied = (
    input.mayLoseData ? [] : emptiedServers(input.servers, input.changes, input.isRolloutTested)
  ).filter(
    ({ kind, workloads: [name = ''] }) =>
      !stated.some(
        (one) => one.workloads.includes(name) && (one.kind === kind || kind === 'pod-replaced'),
      ),
  );
  const risks = [...stated, ...emptied, ...input.observed];
  if (risks.length === 0) return null;
  const concerns = ({ workloads }: Risk, server?: ServerChange): boolean =>
    !server || workloads.length === 0 || workloads.includes(server.name);
  const has: Scope['has'] = (kind, server) =>
    risks.some((risk) => risk.kind === kind && concerns(risk, server));
  const defaultNamespace = input.after.chart?.release.namespace;
  const namespaceOf = ({ before }: ServerChange): string | null =>
    namedNamespace(before.facts.workload.namespace ?? defaultNamespace);
  const atRisk = data.filter((one) => !one.isAlone || risks.some((risk) => concerns(risk, one)));
  const groups = Map.groupBy(atRisk, (one) => [namespaceOf(one), ...accessLines(one)].join());
  const scopes = [...groups.values()].flatMap(([first, ...rest]): Scope[] => {
    if (!first || !canBeAsked(first)) return [];
    const servers = [first, ...rest] as const;
    const connect = steps.connect(servers, namespaceOf(first), has('new-password'));
    return [{ servers, has, connect }];
  });
  const isCovered = ({ kind, workloads }: Risk): boolean =>
    kind !== 'other' && workloads.every((name) => data.some((one) => one.name === name));
  const rollsSentinels = input.servers.some(
    (one) => getsNewPods(one) && !data.some(({ name }) => name === one.name),
  );
  // Both procedures rely on a restart that leaves the files as they are.
  const touchesFiles = atRisk.some(({ before: { facts } }) => facts.data?.mayBeRestored);
  const [only] =
    groups.size === 1 && !touchesFiles && !rollsSentinels && risks.every(isCovered) ? scopes : [];
  const deployment = deploymentOf(input);
  const tested = only && (replaceServer(only, deployment) ?? rollInPlace(only, deployment));
  const traps = risks.flatMap(({ kind, trap }) => [trap, tested ? undefined : generalTraps[kind]]);
  if (touchesFiles)
    traps.push('The start may put a snapshot into the data folder, in place of your data');
  const overlays = untestedOverlaysOf(input.changes).join(', ');
  const ofOverlays = `the patch edits a base of ${overlays}, where the same may hold: these steps cover only the tested overlay, so keep the patch from each other overlay until that has had its own migration`;
  return {
    workloads: atRisk.map(({ name }) => name),
    reasons: [
      ...new Set(risks.map(({ reason }) => exceptOwnWords(input.redact)(reason))),
      ...(overlays ? [ofOverlays] : []),
    ],
    traps: [...new Set(traps.filter((trap) => trap !== undefined))],
    isTested: Boolean(tested),
    ...(tested ??
      copyOnly(
        scopes,
        scopes.length === groups.size && groups.size > 0,
        deployment,
        namedNamespace(defaultNamespace),
      )),
  };
}

function deploymentOf({ before, after, changes, random, redact }: MigrationInput): Deployment {
  const { chart } = after;
  // A chart may have drawn other passwords for the patched files.
  const redactNew = hiding(after.objects);
  const assumedNamespace = chart?.release.namespace ? undefined : chart?.templating?.namespace;
  const quoting: Quoting = {
    random,
    directives: changes
      .flatMap(({ correction }) => correction.goals ?? [])
      .flatMap((goal) => (goal.kind === 'setting' ? `${goal.name} ${goal.value}` : [])),
    isQuotable: (text) =>
      redactNew(redact(text)) === text &&
      !(assumedNamespace && text.includes(`.${assumedNamespace}`)),
  };
  return {
    evidence: {
      forward: evidenceOf(before.objects, after.objects, quoting),
      back: evidenceOf(after.objects, before.objects, quoting),
    },
    hooks: hooksOf(after),
    isChart: chart !== undefined,
  };
}

/** Pitfalls that the tested procedures avoid. */
const generalTraps: Readonly<Partial<Record<Hazard['kind'], string>>> = {
  'files-left-behind':
    'A master that starts empty empties its replicas. A new claim stays Pending without its storage class. MIGRATE and DBSIZE act on one database and leave functions behind, so compare every database in INFO keyspace',
  'pod-replaced':
    'A server that gets no SIGTERM, or too little time, stops without saving its last writes',
  'append-only':
    'Each server needs appendonly turned on while it runs. Directly before its restart, INFO must show aof_enabled:1 and no rewrite in progress',
  'pods-go-together': rollOneByOne,
  'immutable-field':
    'The API server refuses the update. Deleting the workload stops all its pods at once, unless they are orphaned, and Flux or Argo CD recreates the old one unless it is suspended',
};

function renames({ before, after }: ServerChange, ...commands: readonly string[]): boolean {
  return [before, after]
    .flatMap(({ server }) => likelyLines(server, 'rename-command'))
    .some(({ words: [name] }) => commands.includes(name?.toLowerCase() ?? ''));
}

function canBeAsked(server: ServerChange): boolean {
  const { mayLackShell, hasOwnLogin } = server.before.facts;
  return !mayLackShell && !hasOwnLogin && !renames(server, 'ping', 'info', 'bgsave');
}

function safeCopy(server: ServerChange): readonly Step[] {
  return [
    steps.stopWriters,
    steps.save,
    steps.copyOut(server.before),
    ...steps.checkRoom(server),
    steps.checkQuiet(server.before),
  ];
}

/** The workload is deleted in every case, so that two servers never share the files. */
function replaceServer(
  { servers, connect, has }: Scope,
  { evidence, hooks, isChart }: Deployment,
): Procedure | null {
  const [server, another] = servers;
  const { before, after, isAlone } = server;
  const { kind, spec } = before.server.workload;
  if (another || !isAlone || asMap(spec).ordinals) return null;
  if (kind !== 'Deployment' && kind !== 'StatefulSet') return null;
  const canRestore = [before, after].every((side) =>
    steps.hasDataMount(side)
      ? !renames(server, 'save', 'shutdown')
      : !renames(server, 'replicaof') && !side.facts.cli.includes('--tls'),
  );
  if (!canRestore) return null;
  const restores =
    has('files-left-behind') ||
    !hasDataVolume(before.server) ||
    (has('append-only') && renames(server, 'config'));
  const addsAof = has('append-only') && !restores;
  const hasHooks = hooks.running.length > 0;
  const deploy = (usual: Step, way: steps.Way): Step[] => {
    const text = isChart ? `${usual.text} ${unseenHooks}` : usual.text;
    const apply = hasHooks ? withoutHooks(usual) : { ...usual, text };
    const retry = `Then delete the server again with the first step of the way back, and repeat from "${apply.title}".`;
    return [
      apply,
      checkArrival(evidence[way], way, isChart, retry),
      steps.awaitServer(way === 'back' ? before : after),
    ];
  };
  const finish = [steps.compare, ...(hasHooks ? runSkippedHooks(hooks) : []), steps.resume];
  const changed = evidence.forward.probes.map(({ object }) => object);
  return {
    summary: `Stop the writers, save and copy the data, ${addsAof ? 'turn on appendonly, ' : ''}replace the server, ${restores ? 'restore the copy, ' : ''}and compare every database. Redis is down meanwhile.`,
    steps: [
      ...connect,
      ...steps.checkClasses(server),
      steps.checkAlone,
      steps.suspend(isChart),
      ...(hasHooks ? [planWithoutHooks(hooks, changed)] : []),
      ...safeCopy(server),
      ...(addsAof ? [steps.turnOnAof, steps.checkAof] : []),
      steps.deleteServer(server, 'forward'),
      ...deploy(steps.apply(servers), 'forward'),
      ...(restores ? [steps.checkEmpty, steps.restore(after)] : []),
      ...finish,
    ],
    wayBack: [
      steps.deleteServer(server, 'back'),
      ...deploy(steps.applyOld, 'back'),
      ...(hasDataVolume(before.server) ? [steps.save, steps.keepCurrent(before)] : []),
      steps.restore(before),
      ...finish,
    ],
  };
}

/** Applying a manifest with a partition would end the hold of the rollout. */
const rollingUpdatePath = ['spec', 'updateStrategy', 'rollingUpdate'];

/** For several servers whose files stay on their claims. */
function rollInPlace(
  { servers, connect, has }: Scope,
  { evidence, isChart }: Deployment,
): Procedure | null {
  if (has('files-left-behind') || has('pod-replaced') || has('new-password')) return null;
  const rolls = ({ before, after }: ServerChange): boolean =>
    before.facts.replicas === after.facts.replicas &&
    [before, after].every(
      ({ server, facts }) =>
        facts.workload.kind === 'StatefulSet' &&
        hasDataVolume(server) &&
        facts.nodesConf?.isPersistent !== false &&
        rolloutObstacle(server.workload) === null &&
        asMap(valueAt(server.workload, rollingUpdatePath)).partition === undefined,
    );
  const addsAof = has('append-only');
  if (!servers.every(rolls)) return null;
  if (addsAof && servers.some((one) => renames(one, 'config'))) return null;
  // A new StatefulSet replaces the pods before anything can hold its rollout.
  if (servers.some((one) => has('immutable-field', one) && getsNewPods(one))) return null;
  const prepare = (way: steps.Way): Step[] =>
    servers.flatMap((one) => {
      if (has('immutable-field', one)) return steps.orphan(one.before, way);
      return getsNewPods(one) ? steps.holdRollout(one) : [];
    });
  // Redis stays up meanwhile, so hooks can run as usual.
  const deploy = (apply: Step, way: steps.Way): Step[] => {
    const all = [...prepare(way), apply];
    const retry = `Then repeat from "${all[0]?.title}".`;
    return [...all, checkArrival(evidence[way], way, isChart, retry)];
  };
  const rollout = [
    ...servers.map(steps.rollSlowly),
    ...(servers[0].after.facts.nodesConf ? [steps.awaitCluster] : []),
    steps.compare,
    steps.resume,
  ];
  return {
    summary: `Stop the writers, save and copy the data, ${addsAof ? 'turn on appendonly, ' : ''}${has('immutable-field') ? 'create the StatefulSet anew, ' : ''}replace the pods one by one, and compare every database.`,
    steps: [
      ...connect,
      steps.checkRoles,
      steps.suspend(isChart),
      ...safeCopy(servers[0]),
      ...(addsAof ? [steps.turnOnAof, steps.checkAof] : []),
      ...deploy(steps.apply(servers), 'forward'),
      ...rollout,
    ],
    wayBack: [...deploy(steps.applyOldInPlace, 'back'), ...rollout],
  };
}

function copyOnly(
  scopes: readonly Scope[],
  isComplete: boolean,
  { evidence, isChart }: Deployment,
  namespace: string | null,
): Procedure {
  const byHand: Step = {
    title: 'Take a copy',
    text: "The manifests do not show how to run commands in every server's pod. Take a snapshot of each master in the way of your backups, and keep it outside the cluster.",
  };
  const arrival = checkArrival(evidence.forward, 'forward', isChart, 'Then deploy again.');
  const afterOwnSteps: Step = {
    ...arrival,
    text: `Run this after your own steps have deployed the patch, and before you restore anything or delete the copy. ${arrival.text}`,
    commands: [...(scopes.length === 0 ? kubeLines(namespace) : []), ...(arrival.commands ?? [])],
  };
  return {
    summary:
      'No tested procedure covers this combination, so the steps only take a copy. Plan the rest yourself, and rehearse it outside production.',
    steps: [
      ...scopes.flatMap(({ connect, servers: [{ before }] }) => [
        ...connect,
        steps.save,
        steps.copyOut(before),
      ]),
      ...(isComplete ? [] : [byHand]),
      afterOwnSteps,
    ],
    wayBack: [],
  };
}
