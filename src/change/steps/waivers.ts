/** Which failures a pull request accepts. A waiver ends when the base has it too. */

import type { CauseId } from '../../checker/causes/catalogue.ts';
import { verdictWithout } from '../../checker/compose.ts';
import { mayClear, reasonOf } from '../../checker/excuses.ts';
import {
  entriesIn,
  type IgnoreEntry,
  ignoreEntries,
  reasonPlaceholder,
} from '../../kube/ignore-annotation.ts';
import { lintRules } from '../../lint/catalogue.ts';
import { regressionRule } from '../../lint/rules/upgrade.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Report } from '../../model/report.ts';
import { type CheckId, checkIds, checkTraits } from '../../model/verdict/checks.ts';
import { type Finding, isStalled } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { allObjects } from '../../source/select/left-out.ts';
import type { Side } from '../change.ts';

const startsEmpty: readonly CauseId[] = [
  'empty-after-upgrade',
  'master-restarted-empty',
  'empty-replica-promoted',
];
const losesFolder: readonly CauseId[] = [...startsEmpty, 'nodes-conf-lost'];

/** The causes of failure that each comparing rule predicts. */
export const predictedCauses: Readonly<Record<string, readonly CauseId[]>> = {
  'appendonly-switched-on': startsEmpty,
  'appendonly-switched-off': startsEmpty,
  'data-folder-changed': losesFolder,
  'claims-left-behind': losesFolder,
  'older-server-on-newer-data': ['container-crashes', 'replica-cannot-sync'],
  'scale-in-drops-slots': ['removed-master-owned-slots'],
  'destructive-command-added': ['keys-deleted-elsewhere', 'counter-rolled-back'],
  'secret-or-configmap-removed': ['volume-source-missing'],
  'immutable-field-changed': ['change-refused'],
  'service-removed': ['service-broken-by-upgrade'],
  'policy-blocks-client': ['workload-broken-by-upgrade', 'workload-not-ready'],
  'password-changed-on-one-side': ['app-login-refused', 'workload-refused'],
  'rollout-meets-old-probe': ['rollout-deleted-unready-replicas'],
  'takeover-overlaps': [],
  'data-safeguard-removed': [],
  'last-copy-removed': [],
  'claim-missing': [],
  'limit-below-maxmemory': [],
  'claim-takeover-unchecked': [],
  'replacement-less-durable': [],
  'replacement-has-less-memory': [],
  'values-of-removed-subchart': [],
};

/** The entries in a side's plan, for a chart that cannot carry them. Any other text is a reason. */
export function entriesOfPlan({ plan }: Side): readonly IgnoreEntry[] {
  const text = plan.assert.acceptRegression ?? '';
  const known = [...checkIds, ...lintRules.map(({ id }) => id)];
  const entries = entriesIn(text);
  const all = entries.every(({ id }) => known.includes(id))
    ? entries
    : [{ id: regressionRule.id, reason: text }];
  return all.filter(({ reason }) => reason !== reasonPlaceholder);
}

/** @param objects those whose annotations count; by default all */
export function entriesOf(
  side: Side | null,
  objects?: readonly KubeObject[],
): readonly IgnoreEntry[] {
  if (side === null) return [];
  return [...(objects ?? allObjects(side.source)).flatMap(ignoreEntries), ...entriesOfPlan(side)];
}

/**
 * The entries that the base lacks: checks with a reason, and rules that found something. An entry
 * that only moves to another object, or loses its reason, is not new.
 */
export function newWaivers(
  head: readonly IgnoreEntry[],
  old: readonly IgnoreEntry[],
  suppressedRules: readonly string[],
): readonly IgnoreEntry[] {
  const waivers = head
    .filter(({ id, reason }) =>
      checkIds.some((check) => check === id) ? reason !== null : suppressedRules.includes(id),
    )
    .filter(
      ({ id, reason }) => !old.some((one) => one.id === id && [null, one.reason].includes(reason)),
    );
  // A chart's common annotations repeat an entry on every object.
  return [...new Map(waivers.map((one) => [one.id, one])).values()];
}

/** Lost writes fail `linearizable` too, and its other failures are violations. */
function waivedAs({ id }: Finding): string {
  return id === 'linearizable' ? 'counter-continuity' : id;
}

function covers(id: string, failure: Finding): boolean {
  const isPredicted = predictedCauses[id]?.some((cause) => cause === failure.cause?.id);
  return isPredicted ?? id === waivedAs(failure);
}

/** The entries that would waive these failures: a rule that predicted one, or else its check. */
export function entriesFor(
  failures: readonly Finding[],
  foundRules: readonly string[],
  base: Side | null,
): readonly IgnoreEntry[] {
  const ids = failures.map((one) => foundRules.find((id) => covers(id, one)) ?? waivedAs(one));
  return [...new Set(ids)].map((id) =>
    foundRules.includes(id) ? entryOfRule(id, base) : { id, reason: reasonPlaceholder },
  );
}

/** Only a reason tells the entry from one that the base has. */
export function entryOfRule(id: string, base: Side | null): IgnoreEntry {
  const isUsed = entriesOf(base).some((one) => one.id === id);
  return { id, reason: isUsed ? reasonPlaceholder : null };
}

/** A run as the pull request's check judges it. Its report stays as the run wrote it. */
export interface Ruling {
  readonly verdict: Verdict;
  readonly waived: readonly Finding[];
  /** Failures that a waiver could accept. */
  readonly unwaived: readonly Finding[];
  readonly violations: readonly Finding[];
  /** Checks that a waived failure left with nothing to judge. */
  readonly unreached: readonly Finding[];
  /** Undecided checks that a waiver accepts. */
  readonly accepted: readonly Finding[];
  readonly undecided: readonly Finding[];
}

export interface WaiverContext {
  readonly waivers: readonly IgnoreEntry[];
  /** The changes that the run could not make, in the words of `upgrade-accepted`. */
  readonly untestable: readonly string[];
  /** The findings of the same evidence under `--loss any`, which tells loss from wrong data. */
  withLossAllowed(): readonly Finding[];
}

export function applyWaivers(report: Report, context: WaiverContext): Ruling {
  const deciding = report.checks.filter(({ expectedRed }) => !expectedRed);
  const failures = deciding.filter(({ verdict }) => verdict === 'fail');
  const violations = violationsAmong(failures, context);
  const waivable = failures.filter((one) => !violations.includes(one));
  const waived = waivable.filter((one) => context.waivers.some(({ id }) => covers(id, one)));
  const unwaived = waivable.filter((one) => !waived.includes(one));

  const open = deciding.filter(({ verdict }) => verdict === 'inconclusive');
  const untested = open.filter(
    ({ id, observed }) => id === 'upgrade-accepted' && context.untestable.includes(observed),
  );
  const unreached = open.filter((one) => followsFrom(waived, one));
  const rest = open.filter((one) => !untested.includes(one) && !unreached.includes(one));
  const accepted = rest.filter(
    (one) => mayWaiveOpen(one) && context.waivers.some(({ id }) => id === one.id),
  );
  const undecided = rest.filter((one) => !accepted.includes(one));

  const verdict = verdictWithout(report, [...waived, ...untested, ...unreached, ...accepted]);
  return { verdict, waived, unwaived, violations, unreached, accepted, undecided };
}

/** No waiver covers what may be a loss or a duplicate, or what a calmer machine would decide. */
export function mayWaiveOpen(finding: Finding): boolean {
  const { id, dataLoss, contradiction } = finding;
  const mayBeOfData = checkTraits[id].aboutData !== null || dataLoss !== undefined;
  return !mayBeOfData && contradiction === undefined && !isStalled(finding);
}

/** Two owners, two values, a duplicate or an impossible count. Data that is only missing is none. */
function violationsAmong(failures: readonly Finding[], context: WaiverContext): readonly Finding[] {
  const isSuspect = ({ id, contradiction }: Finding): boolean =>
    contradiction === 'sure' || (checkTraits[id].aboutData === 'wrong' && id !== 'linearizable');
  const suspects = failures.filter(isSuspect);
  if (suspects.length === 0) return [];
  const remaining = context.withLossAllowed().filter(({ verdict }) => verdict !== 'pass');
  return suspects.filter(({ id }) => remaining.some((one) => one.id === id));
}

/** Whether a check is undecided because of a waived failure, and not because of a busy machine. */
function followsFrom(waived: readonly Finding[], finding: Finding): boolean {
  const { id, starved, dataLoss } = finding;
  if (starved || mayClear('repeat', reasonOf(finding)) || dataLoss !== undefined) return false;
  const has = (check: CheckId): boolean => waived.some((one) => one.id === check);
  const staysDown = has('topology-converged') || has('slots-covered');
  const isCutOff = id === 'load-sufficient' && has('outage-within-budget');
  return staysDown || (has('upgrade-accepted') && (id === 'fault-landed' || isCutOff));
}
