import type { Diagnostic, Finding } from '../../model/verdict/finding.ts';
import { howToAllow } from '../data/allowed-loss.ts';
import { repeatedErrorText } from '../diagnostics/repeated-errors.ts';
import { fixOf } from '../fixes/fix.ts';
import { type Cause, symptomsOfKind } from './cause.ts';
import type { CauseContext } from './context.ts';
import { dataLossCauses, isOfLostData } from './data/data-loss.ts';
import { diskCauses } from './data/disk.ts';
import { duplicateCauses } from './data/duplicates.ts';
import { restoreCauses } from './data/restore.ts';
import { restartedAsMaster, returnedDuringElection, writeLossCauses } from './data/write-loss.ts';
import { crashBehind } from './lifecycle/crashes.ts';
import { formingCauses } from './lifecycle/forming.ts';
import { missingRestartCauses } from './lifecycle/missing-restart.ts';
import { orderedStartCauses } from './lifecycle/ordered-start.ts';
import { scaleInCauses } from './lifecycle/scale-in.ts';
import { startCauses } from './lifecycle/start.ts';
import { passwordChangedInRollout, upgradeCauses } from './lifecycle/upgrade.ts';
import { consumerCauses } from './service/consumers.ts';
import { eventLineCauses } from './service/event-lines.ts';
import { appNeedsFastNetwork, stoppedWithoutDns } from './service/network.ts';
import { outageCauses } from './service/outage.ts';
import { probeCauses } from './service/probes.ts';
import { routeCauses } from './service/routes.ts';
import { workloadCauses } from './service/workloads.ts';
import { addressCauses } from './topology/addresses.ts';
import { membershipCauses } from './topology/membership.ts';
import { placementCauses } from './topology/placement.ts';
import { promotionCauses } from './topology/promotion.ts';
import { policyBlocksJob, policyBlocksProxy, reachabilityCauses } from './topology/reachability.ts';
import { replicationCauses } from './topology/replication.ts';
import { securityAndMetricsCauses } from './topology/security-and-metrics.ts';
import { sentinelCauses } from './topology/sentinels.ts';
import { twoPodCauses } from './topology/two-pods.ts';

/** The first match wins, so a root cause comes before its consequences. */
const entries = [
  stoppedWithoutDns,
  policyBlocksJob,
  policyBlocksProxy,
  ...startCauses,
  ...restoreCauses,
  passwordChangedInRollout,
  ...orderedStartCauses,
  returnedDuringElection,
  ...twoPodCauses,
  ...scaleInCauses,
  ...addressCauses,
  ...membershipCauses,
  ...placementCauses,
  ...promotionCauses,
  ...reachabilityCauses,
  ...replicationCauses,
  restartedAsMaster,
  ...sentinelCauses,
  ...formingCauses,
  ...missingRestartCauses,
  ...consumerCauses,
  ...upgradeCauses,
  ...outageCauses,
  appNeedsFastNetwork,
  ...eventLineCauses,
  ...probeCauses,
  ...routeCauses,
  ...diskCauses,
  ...dataLossCauses,
  ...writeLossCauses,
  ...duplicateCauses,
  ...securityAndMetricsCauses,
  ...workloadCauses,
] as const;

export type CauseId = (typeof entries)[number]['id'];

/** Every known cause, in the order in which they are tried. */
export const causes: readonly (Cause & { readonly id: CauseId })[] = entries;

/** The `why` of a failure that matches no entry. Its `observed` says what was seen. */
export const unknownCause = 'The cause is unknown';

/** Adds to a failed finding the first cause whose evidence is there, and its fix. */
export function withCause(finding: Finding, context: CauseContext): Finding {
  const candidates = causes.filter(({ checks }) => checks.includes(finding.id));
  if (finding.verdict !== 'fail' || candidates.length === 0) return finding;
  const isLoss = !context.allowsAnyLoss && isOfLostData(finding.symptoms ?? [], context);
  const choice = isLoss ? `; ${howToAllow}` : '';
  for (const { id, explanation, matches, fix: general, narrow } of candidates) {
    const match = matches(finding.symptoms ?? [], context);
    if (match === false) continue;
    const advice = narrow?.(context, general, finding.symptoms ?? []) ?? general;
    const [down] = symptomsOfKind(finding.symptoms ?? [], 'workload-down');
    const [lost] = symptomsOfKind(finding.symptoms ?? [], 'route-lost');
    const place = advice.place ?? lost?.place ?? context.blocking?.place ?? down?.place;
    const fix = { ...fixOf(advice, context), ...(place && { place }) };
    const text = (match === true ? explanation : `${explanation}. ${match}`) + choice;
    return { ...finding, cause: { id }, why: `${text}. ${fix.summary}`, explanation: text, fix };
  }
  const logged = repeatedErrorText(context.repeats ?? []);
  const observed = finding.observed + (logged === null ? '' : `; ${logged}`) + choice;
  return { ...finding, observed, why: unknownCause };
}

/** What the failure's cause has seen. It stays when a later step makes the finding inconclusive. */
export function evidenceOfCause(
  { id, verdict, symptoms = [] }: Finding,
  context: CauseContext,
): readonly Diagnostic[] {
  if (verdict !== 'fail') return [];
  const cause = causes.find(
    ({ checks, matches }) => checks.includes(id) && matches(symptoms, context) !== false,
  );
  return cause?.seen?.(context, symptoms) ?? [];
}

/** Gives a failure the cause of the failure from which it follows, so that it is reported once. */
export function withSharedCause(finding: Finding, all: readonly Finding[]): Finding {
  if (finding.verdict !== 'fail') return finding;
  const { cause, why, explanation, fix } =
    crashBehind(finding, all) ?? sameOutage(finding, all) ?? {};
  return cause && why && explanation && fix
    ? { ...finding, cause, why, explanation, fix }
    : finding;
}

/** Faults that overlap each fail for the same outage. */
function sameOutage(finding: Finding, all: readonly Finding[]): Finding | undefined {
  if (finding.id !== 'outage-within-budget') return undefined;
  const [longest] = finding.evidence;
  const same = all.filter(
    ({ id, evidence }) => id === finding.id && longest && evidence[0] === longest,
  );
  return causes.flatMap(({ id }) => same.filter(({ cause }) => cause?.id === id))[0];
}
