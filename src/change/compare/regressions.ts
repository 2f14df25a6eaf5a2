/** The direction of harm of each fact that `steady-facts.ts` compares. Measured seconds decide nothing. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { FailoverFacts, Stop } from '../../checker/failover-facts.ts';
import { containersIn, keepsRunning } from '../../kube/resolved/containers.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { directiveValue } from '../../model/directives.ts';
import { formatMs } from '../../model/duration.ts';
import { asMap, type JsonMap } from '../../model/json-value.ts';
import type { AssertPlan } from '../../model/plan.ts';
import { type AllowedLoss, allowedLossText, lossAllowedBy } from '../../model/save-rules.ts';
import { lossRuleIds } from '../../model/setting-rules.ts';
import { selects } from '../../source/parts/redis-service.ts';
import { hasDataVolume } from '../../source/server/persistence.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';
import type { Difference, Regression } from '../result.ts';
import { scriptsOf } from './start-inputs.ts';

export interface FailoverSide {
  readonly facts: FailoverFacts;
  readonly source: Pick<Source, 'objects'>;
  readonly assert: AssertPlan;
}

/** Both sides, and the edits between them. */
type Sides = readonly [base: FailoverSide, head: FailoverSide, differences: readonly Difference[]];

/** Finds how a fact is worse with the change. */
export type Comparer = (...sides: Sides) => readonly Regression[];

/** A predicted outage or an allowed loss must grow by more than half, and by at least 5 s. */
function hasGrown(oldMs: number, nowMs: number): boolean {
  return nowMs - oldMs >= 5000 && nowMs > 1.5 * oldMs;
}

/** A stop may go wrong by chance, so the two sides must differ in every deletion and in their files. */
function inEveryStop(
  kind: Regression['kind'],
  isBad: (stop: Stop) => boolean | null,
  what: (stops: readonly Stop[]) => string,
): Comparer {
  return (base, head, differences) => {
    const [before = [], after = []] = [base, head].map(({ facts }) =>
      facts.stops.flatMap((stop) => isBad(stop) ?? []),
    );
    const bad = after.filter(Boolean).length;
    if (before.length === 0 || before.includes(true) || bad === 0) return [];
    const [old, now] = [stopInputs(base.source), stopInputs(head.source)];
    const isEdited = !isDeepStrictEqual(old, now);
    const names = [...old.scripts, ...now.scripts].map(([key]) => key);
    const edits = differences.filter(
      ({ field }) =>
        names.some((name) => field.endsWith(name)) ||
        field.split(/[. ]/).some((word) => stopFields.includes(word)),
    );
    const place = (edits.find(({ field }) => field.includes('lifecycle')) ?? edits[0])?.place;
    const edited = isEdited
      ? ''
      : "; the change edits no command, hook, script, image or grace period of the servers' pods";
    const message = `${what(head.facts.stops)} in ${bad} of ${after.length} deletions of the master, against 0 of ${before.length} in the base${edited}`;
    const isSure = isEdited && bad === after.length;
    return [{ kind, message, isSure, ...(place && { place }) }];
  };
}

export const handoverGone = inEveryStop(
  'handover-gone',
  ({ isHandover }) => (isHandover === null ? null : !isHandover),
  () => 'the handover is gone',
);

export const graceUsedUp = inEveryStop(
  'grace-used-up',
  ({ overGrace }) => overGrace && overGrace.length > 0,
  (stops) => `${stops.flatMap(({ overGrace }) => overGrace ?? [])[0]} uses up its grace period`,
);

const hookFailures = inEveryStop(
  'hook-fails',
  ({ hasFailedHook }) => hasFailedHook,
  () => 'a preStop hook fails',
);

/** A hook whose master hands over has done its job, whatever its exit code. */
export function hookFails(...[base, head, differences]: Sides): readonly Regression[] {
  const hasHandover = head.facts.stops.some(({ isHandover }) => isHandover);
  return hookFailures(base, head, differences).map((one) => ({
    ...one,
    isSure: one.isSure && !hasHandover,
  }));
}

const stopFields = ['command', 'args', 'lifecycle', 'image', 'terminationGracePeriodSeconds'];

/** What decides how the pods of servers and Sentinels stop. */
function stopInputs({ objects }: FailoverSide['source']) {
  const servers = serversOf(objects);
  const workloads = [...new Set(servers.map(({ workload }) => workload))];
  const specs = workloads.flatMap((workload) => [
    podSpecOf(workload),
    ...containersIn(workload).map(({ spec }) => spec),
  ]);
  return {
    fields: specs.map((spec) => stopFields.map((name) => spec[name])),
    scripts: scriptsOf(objects, servers),
  };
}

/** Whether a stop of the base went wrong in an upgrade, where it may have run the change's script. */
export function mayHaveRunNewScript(
  { stops }: FailoverFacts,
  base: FailoverSide['source'],
  head: FailoverSide['source'],
): boolean {
  return (
    stops.some((stop) => stop.isInUpgrade && (stop.hasFailedHook || stop.overGrace?.length)) &&
    !isDeepStrictEqual(stopInputs(base).scripts, stopInputs(head).scripts)
  );
}

export function slowerDetection(...[base, head, differences]: Sides): readonly Regression[] {
  const [old, now] = [base.facts.timers, head.facts.timers];
  if (!old || !now || !isLongerOutage(base, old.predictedMs, now.predictedMs)) return [];
  const has = (text: string | null, ms: number) => text?.split(/\D+/).includes(String(ms));
  const { place } =
    differences.find(({ after }) => has(after, now.timeoutMs)) ??
    differences.find(({ before }) => has(before, old.timeoutMs)) ??
    {};
  const message = `the predicted outage for a lost master grows from ${formatMs(old.predictedMs)} to ${formatMs(now.predictedMs)}, because a failure is detected after ${formatMs(now.timeoutMs)} instead of ${formatMs(old.timeoutMs)}`;
  return [{ kind: 'outage-longer', message, isSure: true, ...(place && { place }) }];
}

function isLongerOutage({ assert }: FailoverSide, oldMs: number, nowMs: number): boolean {
  return nowMs > (assert.outageBudgetMs ?? 0) && hasGrown(oldMs, nowMs);
}

/** A pod with little data is replaced and started in about this time, ms. */
const restartMs = 2000;

/** Only the probes that the base has count, because adding one must not block. */
export function laterReadiness(...[base, head, differences]: Sides): readonly Regression[] {
  if (base.facts.elects || head.facts.elects) return [];
  const before = awaitedContainers(base);
  const pairs = [...awaitedContainers(head)].flatMap(([key, now]) => {
    const old = before.get(key);
    return old ? [[old, now] as const] : [];
  });
  const predictedMs = (isQuick: boolean): readonly [number, number] => [
    restartMs + Math.max(0, ...pairs.map(([old]) => readyAfterMs(old, old, isQuick))),
    restartMs + Math.max(0, ...pairs.map(([old, now]) => readyAfterMs(now, old, isQuick))),
  ];
  const [oldMs, nowMs] = predictedMs(false);
  if (!isLongerOutage(base, oldMs, nowMs)) return [];
  const isSure = isLongerOutage(base, ...predictedMs(true));
  const { place } = differences.find(({ field }) => /(readiness|startup)Probe/.test(field)) ?? {};
  const message = `the predicted outage for a restart of the master grows from ${formatMs(oldMs)} to ${formatMs(nowMs)}, because clients wait for its probes${isSure ? '' : ', unless it passes the first one'}`;
  return [{ kind: 'outage-longer', message, isSure, ...(place && { place }) }];
}

/** The containers of the masters' pods, unless every Service leads to a pod that is not ready. */
function awaitedContainers({ source, facts }: FailoverSide): ReadonlyMap<string, JsonMap> {
  const { objects } = source;
  const waiting = objects.filter(
    ({ kind, spec }) => kind === 'Service' && asMap(spec).publishNotReadyAddresses !== true,
  );
  const workloads = dataServersOf(source)
    .map(({ workload }) => workload)
    .filter(({ metadata }) => !facts.replicaWorkloads.has(metadata.name))
    .filter((workload) => waiting.some((service) => selects(service, workload)));
  return new Map(
    workloads.flatMap((workload) =>
      containersIn(workload)
        .filter(keepsRunning)
        .map(({ name, spec }) => [`${workload.metadata.name}/${name}`, spec] as const),
    ),
  );
}

/**
 * On average, a probe first meets a ready server half a period after its delay.
 * @param isQuick whether the server passes the readiness probe that a kubelet makes at a start without a delay
 */
function readyAfterMs(container: JsonMap, ofBase: JsonMap, isQuick: boolean): number {
  const seconds = ['startupProbe', 'readinessProbe'].map((name) => {
    if (!container[name] || !ofBase[name]) return 0;
    const { initialDelaySeconds, periodSeconds, successThreshold } = asMap(container[name]);
    const isAtOnce = isQuick && name === 'readinessProbe' && !Number(initialDelaySeconds);
    const periods = (Number(successThreshold) || 1) - (isAtOnce ? 1 : 0.5);
    return (Number(initialDelaySeconds) || 0) + periods * (Number(periodSeconds) || 10);
  });
  return 1000 * Math.max(...seconds);
}

/** A replica has the writes that the snapshot lacks, so only a server without one is compared. */
function isKeptBySnapshots({ masters, hasReplicas }: FailoverFacts): boolean {
  return !hasReplicas && directiveValue('appendonly', masters[0]?.appendonly) === false;
}

/** A server without CONFIG does not tell them. */
export function hidesSaveRules(facts: FailoverFacts): boolean {
  return isKeptBySnapshots(facts) && facts.masters[0]?.save === undefined;
}

function dataServersOf({ objects }: FailoverSide['source']): readonly Server[] {
  return serversOf(objects).filter(({ kind }) => kind === 'data');
}

/** The rules after the last `save ""`; null unless the files spell them all out. */
function declaredSaveRules(source: FailoverSide['source']): string | null {
  const [server] = dataServersOf(source);
  if (server?.setting('save').state !== 'set') return null;
  const words = server.settings.directives.flatMap((one) => (one.name === 'save' ? one.words : []));
  return words.includes(null) ? null : words.slice(words.lastIndexOf('') + 1).join(' ');
}

export function largerLoss(...[base, head, differences]: Sides): readonly Regression[] {
  const [old, now] = [base, head].map(({ facts, source }) => {
    const save = isKeptBySnapshots(facts) && (facts.masters[0]?.save ?? declaredSaveRules(source));
    return save ? lossAllowedBy(save) : null;
  });
  const keepsData = hidesSaveRules(base.facts)
    ? dataServersOf(base.source).some((one) => hasDataVolume(one))
    : base.facts.keepsData;
  if (!old || !now || !keepsData || base.assert.loss === 'any') return [];
  const allowedMs = (rules: readonly AllowedLoss[], unsaved: number): number =>
    1000 * (rules.findLast(({ changes }) => changes <= unsaved)?.seconds ?? Infinity);
  const isLarger = [...old, ...now].some(({ changes }) =>
    hasGrown(allowedMs(old, changes), allowedMs(now, changes)),
  );
  if (!isLarger) return [];
  const message = `a crash may now lose ${allowedLossText(now)}; the base's save rules allow ${allowedLossText(old)}`;
  return [{ kind: 'loss-larger', message, ...blamedOnSettings(differences) }];
}

/** The running servers show what a Secret or a script hides from lint. */
export function lostSafeguards(...[base, head, differences]: Sides): readonly Regression[] {
  if (base.assert.loss === 'any') return [];
  const safeguards = [
    ['appendonly', 'the append-only file'],
    ['min-replicas-to-write', 'the write fence'],
  ] as const;
  return safeguards.flatMap(([name, text]) => {
    const [old = [], now = []] = [base, head].map(({ facts }) =>
      facts.masters.map((settings) => directiveValue(name, settings[name])),
    );
    const isLost =
      old.length > 0 &&
      now.length > 0 &&
      old.every(Boolean) &&
      now.every((value) => value === false || value === 0);
    const message = `the masters now run without ${text} (${name}), so a later failure can lose writes that the base would keep`;
    return isLost ? { kind: 'safeguard-removed', message, ...blamedOnSettings(differences) } : [];
  });
}

/** A new image may only have other defaults, which a stand-in on embedded does not even share. */
function blamedOnSettings(
  differences: readonly Difference[],
): Pick<Regression, 'isSure' | 'place'> {
  const edit = differences.find(({ field }) => !/\bimage$|\b(labels|annotations)\./.test(field));
  return { isSure: edit !== undefined, ...(edit && { place: edit.place }) };
}

export function newlyBrokenRules(base: FailoverSide, head: FailoverSide): readonly Regression[] {
  const old = base.facts.brokenRules?.map(({ id }) => id);
  if (!old) return [];
  const allowed = [
    ...base.facts.idleRules,
    ...(base.assert.loss === 'any' ? lossRuleIds : []),
    // A base that keeps no data has none to lose, whichever rule the change breaks.
    ...(base.facts.keepsData ? [] : ['persistence-off', 'data-not-persistent']),
  ];
  const added = head.facts.brokenRules?.filter(({ id }) => ![...old, ...allowed].includes(id));
  return [...new Map(added?.map((one) => [one.id, one])).values()].map(({ id, message, fix }) => ({
    kind: 'rule-broken',
    rule: id,
    message: `the servers' settings now break ${id}: ${message}`,
    isSure: true,
    ...(fix.place && { place: fix.place }),
  }));
}

/** An old failure may hide a second defect with the same cause. */
export function furtherSymptoms(
  { facts: base }: FailoverSide,
  { facts: head }: FailoverSide,
): readonly Regression[] {
  const old = [...base.symptoms.values()].flatMap((byKind) => [...byKind.keys()]);
  const isSure = !base.hasMissedReturn || head.hasMissedReturn;
  return [...head.symptoms].flatMap(([id, byKind]) => {
    const added = [...byKind].filter(([kind]) => !old.includes(kind)).map(([, text]) => text);
    if (!base.symptoms.get(id)?.size || added.length === 0) return [];
    const doubt = isSure ? '' : '; the base missed its return during the election';
    const message = `both sides fail after ${id}, but only with the change this lasts to the end: ${added.join('; ')}${doubt}`;
    return { kind: 'further-symptom', message, isSure };
  });
}
