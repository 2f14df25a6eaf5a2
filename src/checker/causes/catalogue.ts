import type { Diagnostic, Finding } from '../../model/verdict/finding.ts';
import type { Fix } from '../../model/verdict/fix.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { repeatedErrorText } from '../diagnostics/repeated-errors.ts';
import { fixOf } from '../fixes/fix.ts';
import { type Cause, symptomsOfKind } from './cause.ts';
import type { CauseContext } from './context.ts';
import { dataLossCauses, isOfLostData } from './data/data-loss.ts';
import { diskCauses } from './data/disk.ts';
import { duplicateCauses } from './data/duplicates.ts';
import { causesOfLoss } from './data/loss-causes.ts';
import { restoreCauses } from './data/restore.ts';
import { writeLossCauses } from './data/write-loss.ts';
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

/** Of the entries with `matches`, the first match wins, so a root cause comes before its consequences. */
const entries = [
  stoppedWithoutDns,
  policyBlocksJob,
  policyBlocksProxy,
  ...startCauses,
  ...restoreCauses,
  passwordChangedInRollout,
  ...orderedStartCauses,
  ...twoPodCauses,
  ...scaleInCauses,
  ...addressCauses,
  ...membershipCauses,
  ...placementCauses,
  ...promotionCauses,
  ...reachabilityCauses,
  ...replicationCauses,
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

/** Every known cause. */
export const causes: readonly (Cause & { readonly id: CauseId })[] = entries;

/** The `why` of a failure that matches no entry. Its `observed` says what was seen. */
export const unknownCause = 'The cause is unknown';

interface Fit {
  readonly cause: Cause;
  readonly detail: string | null;
}

/** A rule that matches a loss names something other than a change of master, such as a restore. */
function fittingCauses(
  check: Finding['id'],
  symptoms: readonly Symptom[],
  context: CauseContext,
): readonly Fit[] {
  const candidates = causes.filter(({ checks }) => checks.includes(check));
  const ofRules = candidates.flatMap((cause) => {
    const match = cause.matches?.(symptoms, context) ?? false;
    return match === false ? [] : { cause, detail: match === true ? null : match };
  });
  const ofLoss = causesOfLoss(symptoms, context)
    .flatMap((id) => candidates.filter((cause) => cause.id === id))
    .map((cause) => ({ cause, detail: cause.detail?.(context) ?? null }));
  return [...ofRules, ...ofLoss];
}

function fixFor({ fix, narrow }: Cause, symptoms: readonly Symptom[], context: CauseContext): Fix {
  const advice = narrow?.(context, fix, symptoms) ?? fix;
  const [down] = symptomsOfKind(symptoms, 'workload-down');
  const [lost] = symptomsOfKind(symptoms, 'route-lost');
  const place = advice.place ?? lost?.place ?? context.blocking?.place ?? down?.place;
  return { ...fixOf(advice, context), ...(place && { place }) };
}

/** Adds to a failed finding its cause and fix, and the other causes whose remedies `fix` may try. */
export function withCause(given: Finding, context: CauseContext): Finding {
  const { id, verdict, symptoms = [] } = given;
  if (verdict !== 'fail' || !causes.some(({ checks }) => checks.includes(id))) return given;
  const isLoss = !context.allowsAnyLoss && isOfLostData(symptoms, context);
  const finding = isLoss ? { ...given, failsForLoss: true as const } : given;
  const [first, ...others] = fittingCauses(id, symptoms, context);
  if (!first) {
    const logged = repeatedErrorText(context.repeats ?? []);
    const observed = finding.observed + (logged === null ? '' : `; ${logged}`);
    return { ...finding, observed, why: unknownCause };
  }
  const { cause, detail } = first;
  const fix = fixFor(cause, symptoms, context);
  const toDecide = 'toDecide' in cause ? cause.toDecide : cause.doubt?.(context);
  const said = detail ? `${cause.explanation}. ${detail}` : cause.explanation;
  // Every output shows this text, so none can state a guess as a fact.
  const explanation = toDecide ? `A guess: ${said}. To decide, ${toDecide}` : said;
  const alternatives = others.flatMap(({ cause: other }) => {
    const { summary, remedy } = fixFor(other, symptoms, context);
    const isNew = remedy && remedy.id !== fix.remedy?.id;
    return isNew ? { id: other.id, explanation: other.explanation, fix: { summary, remedy } } : [];
  });
  return {
    ...finding,
    cause: {
      id: cause.id,
      ...(toDecide ? { confidence: 'guess', toDecide } : { confidence: 'shown' }),
      ...(alternatives.length > 0 && { alternatives }),
    },
    why: `${explanation}. ${fix.summary}`,
    explanation,
    fix,
  };
}

/** What the failure's cause has seen. It stays when a later step makes the finding inconclusive. */
export function evidenceOfCause(
  { id, verdict, symptoms = [] }: Finding,
  context: CauseContext,
): readonly Diagnostic[] {
  if (verdict !== 'fail') return [];
  return fittingCauses(id, symptoms, context)[0]?.cause.seen?.(context, symptoms) ?? [];
}

/** Gives a failure the cause of the failure from which it follows, so that it is reported once. */
export function withSharedCause(finding: Finding, all: readonly Finding[]): Finding {
  if (finding.verdict !== 'fail') return finding;
  const { cause, why, explanation, fix } =
    crashBehind(finding, all) ?? routeBehind(finding, all) ?? sameOutage(finding, all) ?? {};
  return cause && why && explanation && fix
    ? { ...finding, cause, why, explanation, fix }
    : finding;
}

/** No reconnect helps a client whose address leads to a replica. */
function routeBehind(
  { cause, symptoms = [] }: Finding,
  all: readonly Finding[],
): Finding | undefined {
  const [down] = cause?.id === 'workload-refused' ? symptomsOfKind(symptoms, 'workload-down') : [];
  return all.find(
    (one) =>
      one.cause?.id === 'route-leads-to-replica' &&
      symptomsOfKind(one.symptoms ?? [], 'route-lost').some(
        ({ workload }) => workload === down?.workload,
      ),
  );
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
