/** How a change makes the failover worse than its base's. Measured seconds decide nothing. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { FailoverFacts, Stop } from '../../checker/failover-facts.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { formatMs } from '../../model/duration.ts';
import type { AssertPlan } from '../../model/plan.ts';
import { lossRuleIds } from '../../model/setting-rules.ts';
import { serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';
import type { Difference, Regression } from '../result.ts';
import { scriptsOf } from './start-inputs.ts';

export interface FailoverSide {
  readonly facts: FailoverFacts;
  readonly source: Pick<Source, 'objects'>;
  readonly assert: AssertPlan;
}

/** A predicted outage must grow by more than this share, and by at least this time. */
const maxGrowth = { share: 0.5, ms: 5000 };

export function regressionsOf(
  base: FailoverSide,
  head: FailoverSide,
  differences: readonly Difference[],
): readonly Regression[] {
  return [
    ...worseStops(base, head, differences),
    ...longerOutage(base, head, differences),
    ...newlyBrokenRules(base, head),
    ...furtherSymptoms(base.facts, head.facts),
  ];
}

/** A hook may fail by chance, so the two sides must differ in every deletion and in their files. */
function worseStops(
  base: FailoverSide,
  head: FailoverSide,
  differences: readonly Difference[],
): readonly Regression[] {
  const [old, now] = [stopInputs(base.source), stopInputs(head.source)];
  const isEdited = !isDeepStrictEqual(old, now);
  const names = [...old.scripts, ...now.scripts].map(([key]) => key);
  const edits = differences.filter(
    ({ field }) =>
      names.some((name) => field.endsWith(name)) ||
      field.split(/[. ]/).some((word) => stopFields.includes(word)),
  );
  const place = (edits.find(({ field }) => field.includes('lifecycle')) ?? edits[0])?.place;
  const compare = (
    kind: Regression['kind'],
    what: string,
    isBad: (stop: Stop) => boolean | null,
  ) => {
    const [before = [], after = []] = [base, head].map(({ facts }) =>
      facts.stops.flatMap((stop) => isBad(stop) ?? []),
    );
    const bad = after.filter(Boolean).length;
    if (before.length === 0 || before.includes(true) || bad === 0) return [];
    const edited = isEdited
      ? ''
      : "; the change edits no command, hook, script, image or grace period of the servers' pods";
    const message = `${what} in ${bad} of ${after.length} deletions of the master, against 0 of ${before.length} in the base${edited}`;
    return [{ kind, message, isSure: isEdited && bad === after.length, ...(place && { place }) }];
  };
  const slow = head.facts.stops.flatMap(({ overGrace }) => overGrace ?? [])[0];
  return [
    ...compare('handover-gone', 'the handover is gone', ({ isHandover }) =>
      isHandover === null ? null : !isHandover,
    ),
    ...compare(
      'grace-used-up',
      `${slow} uses up its grace period`,
      ({ overGrace }) => overGrace && overGrace.length > 0,
    ),
  ];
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

function longerOutage(
  base: FailoverSide,
  head: FailoverSide,
  differences: readonly Difference[],
): readonly Regression[] {
  const [old, now] = [base.facts.timers, head.facts.timers];
  if (!old || !now || now.predictedMs <= (base.assert.outageBudgetMs ?? 0)) return [];
  const growthMs = now.predictedMs - old.predictedMs;
  if (growthMs < maxGrowth.ms || growthMs <= maxGrowth.share * old.predictedMs) return [];
  const has = (text: string | null, ms: number) => text?.split(/\D+/).includes(String(ms));
  const { place } =
    differences.find(({ after }) => has(after, now.timeoutMs)) ??
    differences.find(({ before }) => has(before, old.timeoutMs)) ??
    {};
  const message = `the predicted outage for a lost master grows from ${formatMs(old.predictedMs)} to ${formatMs(now.predictedMs)}, because a failure is detected after ${formatMs(now.timeoutMs)} instead of ${formatMs(old.timeoutMs)}`;
  return [{ kind: 'outage-longer', message, isSure: true, ...(place && { place }) }];
}

function newlyBrokenRules(base: FailoverSide, head: FailoverSide): readonly Regression[] {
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
function furtherSymptoms(base: FailoverFacts, head: FailoverFacts): readonly Regression[] {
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
