/** Lists the known causes, and finds the one that explains a failure. */
import { replacementHint } from '../../model/text/manual-link.ts';
import type { Diagnostic, Finding } from '../../model/verdict/finding.ts';
import { type Fix, noFix } from '../../model/verdict/fix.ts';
import { applicationChecks } from '../../model/verdict/subject.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { repeatedErrorText } from '../diagnostics/repeated-errors.ts';
import { fixOf, variantOf, withHardened } from '../fixes/fix.ts';
import { isNoFix } from '../fixes/gate.ts';
import { type Cause, symptomsOfKind } from './cause.ts';
import { peerCertificateRefused, replayDenied } from './changed-defaults.ts';
import type { CauseContext } from './context.ts';
import { dataLossCauses, isOfLostData } from './data/data-loss.ts';
import { diskCauses } from './data/disk.ts';
import { duplicateCauses } from './data/duplicates.ts';
import { causesOfLoss } from './data/loss-causes.ts';
import { restoreCauses } from './data/restore.ts';
import { writeLossCauses } from './data/write-loss.ts';
import { generalCauseOf, generalCauses } from './general.ts';
import { crashBehind } from './lifecycle/crashes.ts';
import { formingCauses } from './lifecycle/forming.ts';
import { missingRestartCauses } from './lifecycle/missing-restart.ts';
import { orderedStartCauses } from './lifecycle/ordered-start.ts';
import { deletedWhileUnready } from './lifecycle/parallel-rollout.ts';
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
  peerCertificateRefused,
  replayDenied,
  ...restoreCauses,
  passwordChangedInRollout,
  ...orderedStartCauses,
  deletedWhileUnready,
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
  ...generalCauses,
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

function doubtOf(cause: Cause, context: CauseContext): string | null {
  return 'toDecide' in cause ? cause.toDecide : (cause.doubt?.(context) ?? null);
}

/**
 * The causes that fit, the best first. A rule that matches a loss names something other than a change
 * of master, such as a restore.
 */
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
  const fits = [...ofRules, ...ofLoss];
  const isOfSentinels = ({ cause }: Fit) => sentinelCauses.some(({ id }) => id === cause.id);
  // A fix that asks the Sentinels must wait for the cause of their own failure.
  const mustWait = ({ cause }: Fit) =>
    context.areSentinelsLost &&
    variantOf(cause.fix, context).remedy?.asksSentinels &&
    fits.some(isOfSentinels);
  // Among the rules, a guess at a root still precedes its consequences.
  const isGuess = ({ cause }: Fit) => doubtOf(cause, context) !== null;
  // A wipe is deduced from the missing keys, so it is no better evidence than they are.
  const isTraced = Boolean(context.loss) && !context.wiped && !ofLoss.every(isGuess);
  const rank = (fit: Fit) => (mustWait(fit) ? 2 : Number(isTraced && isGuess(fit)));
  return fits.toSorted((a, b) => rank(a) - rank(b));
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
    const { repeats = [] } = context;
    // The diagnostics quote the others too.
    const logged =
      repeatedErrorText(repeats.filter(({ part }) => part !== 'other')) ??
      repeatedErrorText(repeats);
    const observed = finding.observed + (logged === null ? '' : `; ${logged}`);
    const bare = noFix({ condition: 'unknown-cause' });
    const fix = withHardened(bare, context);
    const isOfRedis = !finding.client && !applicationChecks.includes(id);
    const hasPointer = isOfRedis && fix !== bare;
    return { ...finding, observed, why: unknownCause, ...(hasPointer && { fix }) };
  }
  const { cause, detail } = first;
  const fix = fixFor(cause, symptoms, context);
  const toDecide = doubtOf(cause, context);
  const said = detail ? `${cause.explanation}. ${detail}` : cause.explanation;
  // Every output shows this text, so none can state a guess as a fact.
  const explanation = toDecide ? `A guess: ${said}. To decide, ${toDecide}` : said;
  const server = cause.server?.(context);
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
      ...(server && { server }),
      ...(alternatives.length > 0 && { alternatives }),
    },
    why: `${explanation}. ${fix.summary}`,
    explanation,
    fix,
  };
}

/** Gives a violation that is still unexplained its general cause. No verdict depends on one. */
export function withGeneralCause(finding: Finding, context: CauseContext): Finding {
  const { verdict, symptoms = [], observed } = finding;
  const general =
    verdict === 'fail' && !finding.cause && generalCauseOf(symptoms, observed, context);
  if (!general) return finding;
  const { cause, explanation } = general;
  const own = fixOf(cause.fix, context);
  const mayReplace = context.isHandWritten && context.topologyVariant;
  const fix = mayReplace ? { ...own, summary: `${own.summary}; ${replacementHint}` } : own;
  const why = `${explanation}. ${fix.summary}`;
  const id = cause.id;
  return { ...finding, cause: { id, confidence: 'shown', isGeneral: true }, why, explanation, fix };
}

/** What the failure's cause has seen. It stays when a later step makes the finding inconclusive. */
export function evidenceOfCause(
  { id, verdict, symptoms = [] }: Finding,
  context: CauseContext,
): readonly Diagnostic[] {
  if (verdict !== 'fail') return [];
  return fittingCauses(id, symptoms, context)[0]?.cause.seen?.(context, symptoms) ?? [];
}

/** Without a fix, the reader has to work from the difference. */
export function expectedAndSeen({
  fix,
  expected,
  observed,
  evidence,
}: Finding): readonly Diagnostic[] {
  if (!fix || !isNoFix(fix)) return [];
  const details = evidence.slice(1, 1 + maxDetails);
  const lines = [`expected: ${expected}`, `found:    ${observed}`, ...details];
  return [{ kind: 'expected', summary: 'another state than the check expects', lines }];
}

const maxDetails = 3;

/** Gives a failure the cause of the failure from which it follows, so that it is reported once. */
export function withSharedCause(finding: Finding, all: readonly Finding[]): Finding {
  if (finding.verdict !== 'fail') return finding;
  const { cause, why, explanation, fix } =
    crashBehind(finding, all) ??
    routeBehind(finding, all) ??
    sentinelsBehind(finding, all) ??
    sameOutage(finding, all) ??
    {};
  if (!(cause && why && explanation && fix)) return finding;
  const { diagnostics: own = [], ...rest } = finding;
  const diagnostics = own.filter(({ kind }) => kind !== 'expected' || isNoFix(fix));
  return { ...rest, ...(diagnostics.length > 0 && { diagnostics }), cause, why, explanation, fix };
}

/** Asking the Sentinels helps only once they have a master. */
function sentinelsBehind({ fix, faultId }: Finding, all: readonly Finding[]): Finding | undefined {
  if (fix?.withheld !== 'broken-part') return undefined;
  return ['promotion', 'sentinels-agree', 'no-ghosts']
    .flatMap((check) => all.filter((one) => one.id === check && one.faultId === faultId))
    .find((one) => one.fix && !isNoFix(one.fix));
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
