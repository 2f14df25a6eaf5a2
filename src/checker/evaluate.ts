/** Judges a whole run from its evidence. */
import type { EventLines } from '../model/application/event-lines/event-lines.ts';
import type { RouteResult } from '../model/application/routes.ts';
import type { WorkloadResult } from '../model/application/workload.ts';
import { unjudgedSettingsOf } from '../model/event/settings.ts';
import type { FaultRecord } from '../model/fault.ts';
import { type FaultList, firstAttemptOf, isMove } from '../model/fault-step.ts';
import type {
  ClientResult,
  FailoverStatistics,
  FailoverTrials,
  MarkedAttempts,
  OperationTotals,
  Report,
  StopModeComparison,
} from '../model/report.ts';
import type { EventLineResults } from '../model/schema/event-line-results.ts';
import type { NotJudged } from '../model/verdict/exemption.ts';
import { checkIds, type Finding } from '../model/verdict/finding.ts';
import { applicationChecks } from '../model/verdict/subject.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import type { Warning } from '../model/verdict/warning.ts';
import { applicationExemptions } from './applications/exemptions.ts';
import { finalStates } from './applications/judge-applications.ts';
import { type ProbeResult, probeResults } from './applications/probes/probe-results.ts';
import { routeResults } from './applications/route-results.ts';
import { workloadResults } from './applications/workloads/results.ts';
import { failoverStatistics } from './availability/failover-statistics.ts';
import { failoverTrials } from './availability/failover-trials.ts';
import type { FaultAccount } from './availability/fault-account.ts';
import { rolesOf } from './availability/master-periods.ts';
import { survivingGaps } from './availability/outage/surviving-gaps.ts';
import { compareStopModes } from './availability/stop-modes.ts';
import {
  evidenceOfCause,
  expectedAndSeen,
  withCause,
  withGeneralCause,
  withSharedCause,
} from './causes/catalogue.ts';
import { confinementOf, withRefusedConnection } from './causes/confinement.ts';
import { type CauseContext, causeContext } from './causes/context.ts';
import { jointOutages } from './causes/joint-outages.ts';
import { replicasLeftBehind } from './causes/replicas-left-behind.ts';
import { diagnosisFor } from './causes/service/diagnosis.ts';
import { counterAcross } from './counter/across-fault.ts';
import { withRpo } from './data/durability.ts';
import { withDiagnostics } from './diagnostics/describe.ts';
import { finalFindings, finalInput } from './families.ts';
import { fullSyncs, markedAttempts, outageBudget, release, writeFence } from './figures.ts';
import { withGeneratorTotals } from './generators.ts';
import { withHeadline } from './headline.ts';
import { indexEvidence } from './index-evidence.ts';
import type { Analysis, LoadResult } from './load-analysis.ts';
import { loadCheckerOf } from './loads/catalogue.ts';
import { embeddedGaps } from './profile/embedded-gaps.ts';
import { type Projection, project } from './profile/projection.ts';
import { responsibleFault } from './responsible-fault.ts';
import { type ClientEvidence, type Evidence, ofKind, type RunIndex } from './run-index.ts';
import { lastActionLines } from './seen/last-actions.ts';
import { lossLines } from './seen/lines.ts';
import { lossEvidence } from './seen/loss.ts';
import { unjudgedExporters } from './structure/metrics.ts';
import { unjudgedFlags } from './structure/unknown-flags.ts';
import { faultVerdicts, withFaultIds } from './verdict/fault-verdicts.ts';
import { leftOutFailovers } from './verdict/left-out.ts';
import { declaredExemptions, notJudgedOf } from './verdict/not-judged.ts';
import { leftovers, runVerdict, unlessTestedOutside } from './verdict/run-verdict.ts';
import { decide } from './verdict/steps.ts';
import { withSettingWarnings } from './warnings/settings.ts';
import { warningsOf } from './warnings/warnings.ts';

/** Everything that a report says about a run, computed from its evidence alone. */
export interface Evaluation {
  readonly faultList: FaultList;
  readonly findings: readonly Finding[];
  /** Inconclusive findings that another attempt decided; left out when there are none. */
  readonly superseded?: readonly Finding[];
  /** The subjects and data that checks left out; absent when there are none. */
  readonly notJudged?: readonly NotJudged[];
  readonly warnings: readonly Warning[];
  readonly verdict: Verdict;
  /** The reasons for the verdict, the decisive ones first. */
  readonly reasons: readonly string[];
  /** Masters outside the cluster. The reasons begin with one for each. */
  readonly outsideMasters?: readonly string[];
  readonly faults: readonly FaultRecord[];
  readonly operations: OperationTotals;
  /** Left out when no attempt is marked. */
  readonly attempts?: MarkedAttempts;
  readonly statistics: FailoverStatistics | null;
  readonly trials: FailoverTrials;
  readonly beside: StopModeComparison | null;
  /** Left out when no client library ran. */
  readonly clients?: readonly ClientResult[];
  /** Left out when the user has none besides Redis. */
  readonly workloads?: readonly WorkloadResult[];
  /** Left out when the run looked for none. */
  readonly routes?: readonly RouteResult[];
  /** Left out when the plan has no probe. */
  readonly probes?: readonly ProbeResult[];
  /** Left out when no pod printed event lines. */
  readonly eventLines?: EventLineResults;
  /** Left out without `--project-to`. */
  readonly projection?: Projection;
  /** What the provider cannot show and this set-up depends on; left out when there is nothing. */
  readonly untested?: readonly string[];
  /** The supplied settings of which the servers do not show whether they arrived. */
  readonly unjudgedSettings?: readonly string[];
  readonly confinement?: NonNullable<Report['confinement']>;
  /** Says that default failovers were not injected, and why; absent when all were. */
  readonly leftOut?: string;
  /** What the run could not remove; left out when there is nothing. */
  readonly leftovers?: readonly string[];
}

/**
 * A run's evidence, sorted by time and joined with the ledgers. It is as large as the run was long,
 * so the checks and the page share one.
 */
export interface JoinedEvidence extends Analysis {
  readonly run: RunIndex;
  readonly clients?: readonly ClientEvidence[];
  readonly eventLines?: EventLines;
}

export function joinEvidence(evidence: Evidence): JoinedEvidence {
  const run = indexEvidence(evidence);
  const { clients = [], eventLines } = evidence;
  return { run, clients, ...(eventLines && { eventLines }), ...loadCheckerOf(run).analyse(run) };
}

/** Judges a run: plan, events and history in, findings out. */
export function evaluate(evidence: Evidence): Evaluation {
  return judge(joinEvidence(evidence));
}

/**
 * Judges a run by its joined evidence. Pure, so that a stored report can be judged again. A check
 * that the run never got to is left out; one that lacks evidence after a fault is inconclusive.
 */
export function judge({ run, clients = [], eventLines, ...analysis }: JoinedEvidence): Evaluation {
  const input = finalInput(run, analysis, clients, eventLines);
  const { perFault, load, clients: judged, lines } = input;
  const observed = unlessTestedOutside(run, finalFindings(input));
  const faultOf = responsibleFault(run, perFault, analysis.rollbacks);
  const after = decide(observed, {
    run,
    perFault,
    faultOf,
    withRefusals: (findings) =>
      findings.map((one) =>
        withRefusedConnection(run, one, () =>
          causeContext(one, { run, account: faultOf(one), perFault, findings }),
        ),
      ),
    lossyFaultIds: [...analysis.rollbacks].map(({ id }) => id),
    finalStates: finalStates({ run, perFault }, eventLines),
  });
  // A failure that the evidence supports has a cause, whatever the plan then makes of it.
  const supported = after['missing-evidence'];
  const causes = explained(run, supported, observed, perFault, analysis.rollbacks, load);
  // The sort is stable, so the faults of one check stay in order.
  const all = after['expected-failure']
    .map((finding, index) => {
      // An unknown cause adds to `observed`, which stays unless a later step has reworded it.
      const isReworded = finding.observed !== supported[index]?.observed;
      const { observed } = isReworded ? finding : (causes[index] ?? finding);
      return forReport(withHeadline(run, { ...causes[index], ...finding, observed }));
    })
    .map((finding) => withFaultIds(run, load, finding, analysis.rollbacks))
    .sort((a, b) => checkIds.indexOf(a.id) - checkIds.indexOf(b.id));
  const findings = all.filter(({ decidedBy }) => decidedBy === undefined);
  const superseded = all.filter(({ decidedBy }) => decidedBy !== undefined);
  const totals = analysis.totals();
  // Without a ledger the totals may show a loss, but not which writes it took.
  const knowsLosses = load.knowsAllLosses(supported) && load.lost.length >= totals.lost;
  const lost = knowsLosses ? load.lost : null;
  const { records, totals: gaps } = survivingGaps(
    run,
    perFault.flatMap(({ victims }) =>
      victims.map(({ record }) => asAttempt(run, superseded, record)),
    ),
    lost,
    analysis.rollbacks,
  );
  // A failure that the plan asks for still counts as a failed failover.
  // A client library's failure does not.
  const ofRedis = after.repeat.filter(({ client }) => client === undefined);
  const trials = failoverTrials(
    run,
    load,
    ofRedis,
    records.filter(({ untimed }) => !untimed),
    analysis.rollbacks,
  );
  const probes = probeResults({ run, perFault }, findings);
  const routes = routeResults(run.events, input.routes.outages, superseded);
  const attempts = markedAttempts({ run, perFault }, all, records, lost);
  const verdictOf = faultVerdicts(run, load, all, analysis.rollbacks);
  const warnings = warningsOf(run, supported, {
    'joint-group-outage': jointOutages(run, supported, perFault),
    'replica-left-behind': replicasLeftBehind(run, supported, perFault),
  });
  const projection = project(run);
  const untested = embeddedGaps(run);
  const settings = run.events.findLast((event) => event.kind === 'server-settings');
  const unjudgedSettings = unjudgedSettingsOf(settings?.servers ?? []);
  const confinement = confinementOf(run);
  const left = leftovers(run);
  const injected = run.faults.filter(({ id, injectedUs }) => injectedUs !== null && !isMove(id));
  const leftOut = leftOutFailovers(run);
  const notJudged = notJudgedOf(
    [
      ...applicationExemptions(input),
      ...input.routes.exemptions,
      ...(lines?.exemptions ?? []),
      ...unjudgedExporters(run),
      ...unjudgedFlags(run),
      ...declaredExemptions(observed),
    ].filter(({ check }) => !run.notApplicable.includes(check)),
    findings,
  );
  const pods = new Map(rolesOf(run).servers.map(({ node, pod }) => [node, pod]));
  const { steps } = run.faultList;
  const workloads = workloadResults({ run, perFault }, findings, notJudged);
  return {
    faultList: run.faultList,
    findings,
    ...(notJudged.length > 0 && { notJudged }),
    ...(superseded.length > 0 && { superseded }),
    warnings: withSettingWarnings(run, findings, warnings),
    ...runVerdict(run, findings, new Set(injected.map(({ id }) => firstAttemptOf(id))).size),
    faults: records.map((record) => ({
      ...withRpo(run, record, lost),
      ...writeFence(run, record),
      ...release(run, record),
      ...counterAcross(run, record, (node) => pods.get(node ?? ''), totals.lost > 0),
      ...fullSyncs(run, record),
      verdict: verdictOf(record.id),
    })),
    operations: withGeneratorTotals(run, {
      ...totals,
      ...gaps,
      ...outageBudget({ run, perFault }, gaps),
    }),
    ...(attempts && { attempts }),
    statistics: failoverStatistics([trials]),
    trials,
    // A crash is not there to be compared with held deletions, unlike the second step of --beside.
    beside: steps.some(({ crash, byDefault }) => crash && (byDefault || steps.length !== 2))
      ? null
      : compareStopModes(run, records),
    ...(judged.length > 0 && { clients: judged.map(({ result }) => result) }),
    ...(workloads.length > 0 && { workloads }),
    ...(routes && { routes }),
    ...(probes.length > 0 && { probes }),
    ...(lines && { eventLines: lines.results }),
    ...(projection && { projection }),
    ...(untested.length > 0 && { untested }),
    ...(unjudgedSettings.length > 0 && { unjudgedSettings }),
    ...(confinement && { confinement }),
    ...(leftOut !== null && { leftOut }),
    ...(left.length > 0 && { leftovers: left }),
  };
}

/** Adds what the record of a repeated fault has to say. */
function asAttempt(
  run: RunIndex,
  superseded: readonly Finding[],
  record: FaultRecord,
): FaultRecord {
  const repeat = ofKind(run.events, 'repeat').find(({ faultId }) => faultId === record.id);
  const untimed = superseded.some(
    ({ id, faultId }) => id === 'outage-within-budget' && faultId === record.id,
  );
  return { ...record, ...(repeat && { repeats: repeat.repeats }), ...(untimed && { untimed }) };
}

/** A finding without the fields that only the checker needs. */
function forReport(finding: Finding): Finding {
  const { symptoms, risks, exemptions, dependsOnHost, missingEvidence, ...reported } = finding;
  const isTemporary =
    finding.id === 'single-master' &&
    finding.verdict === 'fail' &&
    symptoms?.[0] !== undefined &&
    symptoms.every(({ kind }) => kind === 'wrote-to-old-master');
  return isTemporary ? { ...reported, isTemporary } : reported;
}

/** Adds to each failure its events and its known cause, and to all but a pass what Redis and Kubernetes said. */
function explained(
  run: RunIndex,
  findings: readonly Finding[],
  observed: readonly Finding[],
  perFault: readonly FaultAccount[],
  rollbacks: Analysis['rollbacks'],
  load: LoadResult,
): readonly Finding[] {
  if (findings.every(({ verdict }) => verdict === 'pass')) return findings;
  const losses = lossEvidence(run, load);
  const accountOf = responsibleFault(run, perFault, rollbacks);
  const contexts: CauseContext[] = [];
  const all = findings.map((finding, index) => {
    if (finding.verdict === 'pass') return finding;
    const account = accountOf(finding);
    const context = causeContext(finding, { run, account, perFault, findings, losses });
    contexts[index] = context;
    const isOfRedis = !finding.client && !applicationChecks.includes(finding.id);
    // Settings that were judged before the faults have no course of events.
    const isOfSettings = finding.id === 'replica-eligible';
    const seen =
      finding.verdict === 'fail' &&
      isOfRedis &&
      !isOfSettings &&
      (context.loss
        ? lossLines(context.loss)
        : lastActionLines(run, finding, context.fault ? account : undefined));
    const caused = withCause({ ...finding, ...(seen && { seen }) }, context);
    // A failure that a host stall leaves open has lost its symptoms.
    const withSymptoms = finding.verdict === 'fail' ? finding : (observed[index] ?? finding);
    const described = withDiagnostics(
      caused,
      { ...diagnosisFor(run, finding, context), repeats: context.repeats ?? [] },
      evidenceOfCause(withSymptoms, context),
    );
    // A quoted log is more decisive, and a short output has only the first two entries.
    const diagnostics = (described.diagnostics ?? []).toSpliced(1, 0, ...expectedAndSeen(caused));
    return { ...described, ...(diagnostics.length > 0 && { diagnostics }) };
  });
  return all.map((finding, index) => {
    const [shared, context] = [withSharedCause(finding, all), contexts[index]];
    return context ? withGeneralCause(shared, context) : shared;
  });
}
