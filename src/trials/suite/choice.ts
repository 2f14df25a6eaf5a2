import { classOfRow, findFault } from '../../fault/catalogue.ts';
import { declaredPodCount } from '../../kube/declared-pods.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { formatMs } from '../../model/duration.ts';
import { UsageError } from '../../model/errors.ts';
import { defaultFault, faultClasses } from '../../model/fault.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { Plan } from '../../model/plan.ts';
import { type BatteryEntry, battery } from '../../model/suite.ts';
import type { RowResult } from '../../report/suite/suite.ts';
import { declareWorkloads } from '../../run/applications/workloads/declare.ts';
import { nodesNeeded } from '../../source/scheduling/unschedulable.ts';
import {
  type DeclaredFacts,
  faultObstacle,
  hasSentinels,
  withoutUnsupportedHolds,
} from '../../source/target/fault-fit.ts';

export interface SetupFacts extends DeclaredFacts {
  /** How many faults in a row its topology needs. */
  readonly failovers: number;
  /** Whether a replica can take over; null or left out when only the running servers can tell. */
  readonly canFailOver?: boolean | null;
}

/** What a failover before a row's own fault adds to its cost: a held delete without the deployment. */
const failoverCost = 0.6;

export interface PlannedRow extends BatteryEntry {
  readonly claimed: boolean;
  /** Whether `--only` names the row. */
  readonly named: boolean;
  readonly plan: Plan;
  /** Why the row cannot run here; null when it can. */
  readonly obstacle: string | null;
}

/** The rows in the order of the table: claimed faults first, because they tell most. */
export function chooseRows(
  base: Plan,
  facts: SetupFacts,
  only: readonly string[] | null,
): readonly PlannedRow[] {
  return battery
    .filter(({ id }) => only?.includes(id) ?? true)
    .map((entry) => {
      const named = only !== null;
      const { claims } = base.faults;
      const claiming = entry.needsEveryClaim ? withEveryClaim(base) : base;
      const alone = withGroup(
        planOf(withSharedNodes(claiming, entry, facts), entry, facts),
        entry,
        facts,
      );
      const isAfterFailover = entry.afterFailover && canFailOverFirst(base, facts);
      const own = isAfterFailover ? withFailoverFirst(alone) : alone;
      const plan =
        base.setup.existing && named ? { ...own, faults: { ...own.faults, named } } : own;
      const claimed = entry.needsEveryClaim
        ? named || faultClasses.every((one) => claims.includes(one))
        : claims.includes(classOfRow(entry));
      const obstacle =
        whyNoGroup(entry, base, facts) ??
        (named ? null : whyLeftToOperator(entry, facts)) ??
        obstacleOf(plan, facts) ??
        missingFailover(entry, facts) ??
        (named ? null : missingClient(entry, plan, facts)) ??
        (base.setup.existing && !named ? whyOnlyByName(entry, claimed) : null);
      const cost = entry.cost * (plan.faults.failovers ?? 1) + (isAfterFailover ? failoverCost : 0);
      return { ...entry, cost, claimed, named, plan, obstacle };
    })
    .sort((one, other) => Number(other.claimed) - Number(one.claimed));
}

export function withEveryClaim(plan: Plan): Plan {
  return { ...plan, faults: { ...plan.faults, claims: faultClasses } };
}

/** @throws UsageError when a row that `--only` names cannot run here */
export function refuseUnrunnableRows(rows: readonly PlannedRow[]): void {
  const reasons = rows.flatMap(({ id, named, obstacle }) =>
    named && obstacle !== null ? `row ${id} was asked for and cannot run: ${obstacle}` : [],
  );
  if (reasons.length > 0) throw new UsageError(reasons.join('; '));
}

/** The user's plan with one fault in place of its own. */
export function planOf(
  base: Plan,
  { id, fault, hold, repeated }: Omit<BatteryEntry, 'cost'>,
  { failovers }: Pick<SetupFacts, 'failovers'>,
): Plan {
  const { clients: all = [], ...load } = base.load;
  const { restoreLossMs: _, ...assert } = base.assert;
  const clients = all.filter(({ informational }) => !informational);
  return {
    ...base,
    faults: {
      name: fault,
      hold,
      failovers: repeated ? failovers : 1,
      claims: base.faults.claims,
      awayMs: null,
      graceSeconds: null,
      target: null,
      minutes: null,
      jitterMs: 1000,
      steps: [],
      repetitions: 1,
      attempts: base.faults.attempts ?? 1,
      ...(base.faults.crash && { crash: true }),
      keepGoing: false,
      assertOnly: false,
    },
    load: { ...load, ...(clients.length > 0 && { clients }) },
    assert: { ...assert, mustFail: [] },
    reportDir: `${base.reportDir}/${id}`,
    keep: 'never',
  };
}

/** Only a held master is sure to be replaced. An existing set-up has lived already. */
function canFailOverFirst(base: Plan, facts: SetupFacts): boolean {
  if (base.setup.existing || facts.canFailOver !== true) return false;
  const held = planOf(base, { id: defaultFault, fault: defaultFault, hold: 'auto' }, facts);
  return obstacleOf(held, facts) === null;
}

/**
 * A held delete of the master, and then the plan's fault. A commanded failover would not do: with
 * Sentinels it loses writes, which the row would then show.
 */
export function withFailoverFirst(plan: Plan): Plan {
  const own = stepsOf(plan.faults);
  const steps = [{ ...own[0], fault: defaultFault, hold: 'auto' as const }, ...own];
  return { ...plan, faults: { ...plan.faults, name: defaultFault, failovers: null, steps } };
}

function withGroup(plan: Plan, { group }: BatteryEntry, facts: SetupFacts): Plan {
  if (!group) return plan;
  const [defaults] = stepsOf(plan.faults);
  const steps = group(replicaCount(facts)).map((step) => ({ ...defaults, ...step }));
  return { ...plan, faults: { ...plan.faults, failovers: null, steps } };
}

/** With at least two servers for each worker, the plan's own nodes will do. */
function withSharedNodes(plan: Plan, { sharesNodes }: BatteryEntry, facts: SetupFacts): Plan {
  const { zones: _, ...provider } = plan.provider;
  const isSpread = 2 * (provider.nodes - 1) > replicaCount(facts) + 1;
  // A step may rely on the nodes.
  if (!sharesNodes || !isSpread || provider.reuseCluster || plan.setup.steps) return plan;
  const { nodes = Infinity, zones } = nodesNeeded(facts.objects) ?? {};
  return nodes < provider.nodes
    ? { ...plan, provider: { ...provider, nodes, ...(zones && { zones }) } }
    : plan;
}

function replicaCount({ objects, servers }: SetupFacts): number {
  return (declaredPodCount(objects, servers) ?? 0) - 1;
}

function whyNoGroup({ group }: BatteryEntry, { setup }: Plan, facts: SetupFacts): string | null {
  if (!group) return null;
  if (setup.existing) return 'it may leave an existing set-up without a master or its data';
  if (!hasSentinels(facts)) return 'it needs Sentinels, and the manifests have none';
  // Several workloads may be several shards, unless one is the master's alone.
  const sets = facts.servers.filter((one) => declaredPodCount(facts.objects, [one]) !== 1);
  return replicaCount(facts) >= 2 && sets.length === 1
    ? null
    : 'it needs one master with two or more replicas, and the manifests do not show that';
}

/** An operator may undo our change of its workload, or roll its pods in another order. */
function whyLeftToOperator({ fault }: BatteryEntry, { servers }: SetupFacts): string | null {
  const owned = findFault(fault).rollsTo && servers.find(operatorOwner);
  return owned
    ? `an operator decides how the pods of ${objectName(owned)} roll; test that with a changed resource and --fault upgrade`
    : null;
}

function missingFailover({ needsFailover }: BatteryEntry, facts: SetupFacts): string | null {
  return needsFailover && facts.canFailOver === false
    ? 'no replica can take over: the set-up has none'
    : null;
}

function missingClient(
  { needsClient }: BatteryEntry,
  plan: Plan,
  { objects }: SetupFacts,
): string | null {
  if (!needsClient || plan.load.clients?.length) return null;
  const workloads = declareWorkloads({ objects, ports: [] });
  // The manifests lack the Service that an operator creates, so any workload may name it.
  const hasClient = workloads.some(
    ({ object, workload: { supportsRedis, names } }) =>
      !supportsRedis && !object.kind.endsWith('Job') && (names !== null || plan.setup.steps),
  );
  return hasClient
    ? null
    : 'it tests your clients, and no deployed workload names this Redis; include your app, or name the row in --only';
}

/** Why an existing set-up gets this row only when `--only` names it; null when it gets it anyway. */
function whyOnlyByName(entry: BatteryEntry, claimed: boolean): string | null {
  if (entry.risksData || !claimed) {
    return 'it may destroy data of an existing set-up; name it in --only to run it';
  }
  return entry.optInWhenExisting
    ? 'it may lose writes of an existing set-up; name it in --only to run it'
    : null;
}

/** The reason with which `run` would refuse the plan, or would not hold the pod. */
function obstacleOf(plan: Plan, facts: SetupFacts): string | null {
  return faultObstacle(plan, facts) ?? withoutUnsupportedHolds(plan, facts.servers).remark;
}

/** How long a row took, without the creation of the shared cluster. */
export interface Timed {
  readonly cost: number;
  readonly tookMs: number;
}

/** How long a row will take, by the rows so far, of which there must be one. */
export function estimateMs(cost: number, timed: readonly Timed[]): number {
  const sum = (of: keyof Timed) => timed.reduce((total, one) => total + one[of], 0);
  return (cost * sum('tookMs')) / sum('cost');
}

/** Why a row does not fit into what is left of the budget; null when it does. The first always does. */
export function overBudget(cost: number, timed: readonly Timed[], leftMs: number): string | null {
  if (timed.length === 0) return null;
  const neededMs = estimateMs(cost, timed);
  return neededMs <= leftMs
    ? null
    : `it needs about ${formatMs(neededMs)}, and ${formatMs(Math.max(0, leftMs))} of the budget was left`;
}

/** Why the suite must stop after these results; null if it may continue. */
export function reasonToStop(
  results: readonly RowResult[],
  { isExisting, hasReachedFault }: Readonly<Record<'isExisting' | 'hasReachedFault', boolean>>,
): string | null {
  const ran = results.flatMap(({ row }) =>
    ['skipped', 'over-budget', 'not-run'].includes(row.outcome) ? [] : row,
  );
  const damaging = ran.find(({ outcome }) => outcome !== 'pass');
  if (isExisting && damaging) {
    return `${damaging.id} did not pass, and an existing set-up cannot be deployed anew`;
  }
  // The error of a row that does not count would leave the suite without its reason.
  const first = ran.find(({ claimed, decides }) => claimed || decides);
  const cannotStart =
    !hasReachedFault && first?.figures === null && ['fail', 'error'].includes(first.outcome);
  return cannotStart ? `${first.id} ended before its fault, and so would this` : null;
}
