import type { FaultRecord } from '../model/fault.ts';
import { areTogether, type FaultPlan } from '../model/fault-step.ts';
import { checkIds, type Finding } from '../model/finding.ts';
import type {
  Beside,
  FailoverStatistics,
  FailoverTrials,
  OperationTotals,
} from '../model/report.ts';
import type { CheckVerdict, Verdict } from '../model/verdict.ts';
import { wantedFaults } from '../topology/plain-delete.ts';
import { answerable } from './answerable.ts';
import { besideOf } from './availability/beside.ts';
import { failoverStatistics } from './availability/failover-statistics.ts';
import { failoverTrials } from './availability/failover-trials.ts';
import { type FaultAccount, faultAccounts } from './availability/fault-account.ts';
import { hasTakenOver, isHandedOver } from './availability/timeline.ts';
import { compose, reasonsOf } from './compose.ts';
import { accountsOf, type KeyAccount } from './counter/accounting.ts';
import { behindTotals } from './counter/behind-totals.ts';
import { usesLedger } from './counter/bounds.ts';
import { continuityFinding } from './counter/continuity.ts';
import { culprits } from './counter/culprits.ts';
import { dataKeptFinding } from './counter/data-kept.ts';
import { duplicatesFinding } from './counter/duplicates.ts';
import { linearizableFinding } from './counter/linearizability.ts';
import { lossWindow, starvedWindows } from './counter/loss/loss-window.ts';
import { type Losses, lossesOf } from './counter/loss/losses.ts';
import { withUserKeys } from './counter/loss/user-keys.ts';
import { oneOwnerFinding } from './counter/one-owner.ts';
import { totalsOf } from './counter/totals.ts';
import { withEarlierDamage } from './earlier-damage.ts';
import { isByDesign, withClaims, withoutIdleExcuses } from './expectations.ts';
import { wantsFailure, withExpectedFailure } from './expected-failure.ts';
import { appTrouble, hasOverlapped, killedAfterGrace, withRestartNote } from './explain/ends.ts';
import { hadNoRoom } from './explain/full-servers.ts';
import { symptomsOf } from './explain/symptoms.ts';
import { withWhy } from './explain/why.ts';
import { loadWithoutFault } from './guards/load.ts';
import { asFarAsLooked } from './guards/population.ts';
import { phaseUs } from './phases.ts';
import { type Evidence, isExisting, ofKind, type RunStory } from './run-story.ts';
import { authFinding } from './structure/auth.ts';
import { formedFinding } from './structure/formed.ts';
import { metricsFinding } from './structure/metrics.ts';
import { standingFindings } from './structure/standing.ts';
import { tellStory } from './tell-story.ts';

/** Everything that a report says about a run, computed from its evidence alone. */
export interface Evaluation {
  readonly findings: readonly Finding[];
  readonly verdict: Verdict;
  /** The reasons for the verdict, the decisive ones first. */
  readonly reasons: readonly string[];
  readonly faults: readonly FaultRecord[];
  readonly operations: OperationTotals;
  readonly statistics: FailoverStatistics | null;
  readonly trials: FailoverTrials;
  readonly beside: Beside | null;
}

/**
 * A run's evidence, sorted by time and joined with the ledgers. It is as large as the run was long,
 * so the checks and the page share one.
 */
export interface JoinedEvidence {
  readonly story: RunStory;
  readonly accounts: readonly KeyAccount[];
}

export function joinEvidence(evidence: Evidence): JoinedEvidence {
  const story = tellStory(evidence);
  return { story, accounts: accountsOf(story) };
}

/** Judges a run: plan, events and history in, findings out. */
export function evaluate(evidence: Evidence): Evaluation {
  return judge(joinEvidence(evidence));
}

/**
 * Judges a run by its joined evidence. Pure, so that a stored report can be judged again. A check
 * that the run never got to is left out; one that lacks evidence after a fault is inconclusive.
 */
export function judge({ story, accounts }: JoinedEvidence): Evaluation {
  const formed = formedFinding(story);
  const injected = story.faults.filter(({ injectedUs }) => injectedUs !== null);
  const dataKept = injected.length > 0 ? dataKeptFinding(story) : null;
  const perFault = faultAccounts(story, accounts, dataKept);
  const windows = perFault.flatMap(({ fault, victims }) =>
    victims.flatMap((victim) => lossWindow(story, fault, victim) ?? []),
  );
  const losses = lossesOf(story, accounts, [...windows, ...starvedWindows(story)]);
  const whole = injected.length > 0 ? wholeRun(story, accounts, losses, dataKept) : [];
  const existing = isExisting(story);
  const looked = existing
    ? phaseUs(story.events, 'window', 'begin') !== null
    : formed?.verdict === 'pass';
  const standing = story.faults.length === 0 && looked ? standingFindings(story) : [];
  const auth = authFinding(story);
  const metrics = story.faults.length > 0 ? metricsFinding(story) : null;
  const noLoad = loadWithoutFault(story);
  const unexplained = [
    ...(formed ? [formed] : []),
    ...(noLoad ? [noLoad] : []),
    ...perFault.flatMap((account) => account.findings),
    ...standing,
    ...whole,
    ...(auth && (story.faults.length > 0 || existing) ? [auth] : []),
    ...(metrics ? [metrics] : []),
  ].filter(({ id }) => !story.notApplicable.includes(id));
  // In the order of docs/design/contract.md. The sort is stable, so the faults of one check stay in
  // order.
  const place = ({ id }: Finding) => checkIds.indexOf(id);
  const asLooked = unexplained.map((finding) => asFarAsLooked(story, finding));
  const found = explained(story, asLooked, perFault, accounts).sort((a, b) => place(a) - place(b));
  const records = perFault.flatMap(({ victims }) => victims.map(({ record }) => record));
  const trials = failoverTrials(story, { accounts, losses }, found, records);
  const findings = withExpectedFailure(
    story.plan,
    injected.map(({ id }) => id),
    found,
    [...culprits(story, accounts)].map(({ id }) => id),
  );
  return {
    findings,
    ...decide(story, findings, injected.length),
    faults: records.map((record) => ({
      ...record,
      verdict: verdictOf(story.plan.faults, record.id, findings),
    })),
    operations: totalsOf(story, accounts),
    statistics: failoverStatistics([trials]),
    trials,
    beside: besideOf(story, records),
  };
}

/**
 * The worst finding of one fault, or of those that it overlaps. Findings about the whole run are not
 * included.
 */
function verdictOf(plan: FaultPlan, id: string, findings: readonly Finding[]): CheckVerdict {
  const verdict = compose(
    findings.filter(({ faultId }) => faultId !== undefined && areTogether(plan, faultId, id)),
  );
  return verdict === 'error' ? 'inconclusive' : verdict;
}

function wholeRun(
  story: RunStory,
  accounts: readonly KeyAccount[],
  losses: Losses,
  dataKept: Finding | null,
): readonly Finding[] {
  return [
    oneOwnerFinding(story),
    behindTotals(continuityFinding(story, accounts, losses), story, accounts, dataKept),
    duplicatesFinding(story, accounts),
    linearizableFinding(story, accounts, losses),
    ...(dataKept ? [withUserKeys(dataKept, story)] : []),
  ];
}

/** Adds to each failure its known cause and what the plan's claims say about it. */
function explained(
  story: RunStory,
  findings: readonly Finding[],
  perFault: readonly FaultAccount[],
  accounts: readonly KeyAccount[],
): Finding[] {
  const { claims } = story.plan.faults;
  const accountOf = answerable(story, perFault, accounts);
  const all = perFault.flatMap((account) => account.victims);
  const crowded = hadNoRoom(story);
  const writableReplica =
    !usesLedger(story) && ofKind(story.events, 'snapshot').some((one) => one.writableReplica);
  const byDesign = new Set<Finding>();
  const told = findings.map((finding) => {
    const account = accountOf(finding);
    const name = account?.fault.name ?? story.plan.faults.name;
    const app = account ? appTrouble(story, account.fault) : null;
    // Only a failure has a cause.
    if (finding.verdict !== 'fail') {
      const excused = withClaims(withRestartNote(finding, app), name, claims);
      if (isByDesign(finding.id, name)) byDesign.add(excused);
      return excused;
    }
    // Only a fault that took the data explains by itself what is missing.
    const own = account?.victims ?? [];
    const victims = own.some(({ record }) => record.mode === 'wiped') ? own : all;
    const symptoms = symptomsOf(account?.fault ?? null, account?.recovery ?? null, findings, {
      wiped: victims.some(({ record }) => record.mode === 'wiped'),
      promoted: victims.some(({ moments }) => hasTakenOver(moments)),
      handedOver: victims.some(({ moments }) => isHandedOver(moments)),
      overlapped: account ? hasOverlapped(story, account.fault, account.victims) : false,
      killed: account ? killedAfterGrace(story, account.fault) : null,
      app,
      crowded,
      writableReplica,
    });
    return withClaims(withWhy(finding, symptoms), name, claims);
  });
  // The signs are no longer needed here; a report has their text.
  const decided = withEarlierDamage(withoutIdleExcuses(told, byDesign), perFault);
  return decided.map(({ signs: _, ...finding }) => finding);
}

function decide(
  story: RunStory,
  findings: readonly Finding[],
  injected: number,
): Pick<Evaluation, 'verdict' | 'reasons'> {
  const infrastructure = ofKind(story.events, 'infrastructure').map(({ message }) => message);
  if (infrastructure.length > 0) {
    // Checks that stayed undecided are no reasons, because they only follow from the early end of
    // the run.
    const reasons = reasonsOf(findings.filter(({ verdict }) => verdict !== 'inconclusive'));
    return { verdict: 'error', reasons: [...infrastructure, ...reasons, ...leftovers(story)] };
  }
  const reasons = reasonsOf(findings);
  const [uncountable] = ofKind(story.events, 'uncountable');
  if (uncountable && compose(findings) !== 'fail') {
    const texts = [uncountable.message, ...reasons, ...leftovers(story)];
    return { verdict: 'inconclusive', reasons: texts };
  }
  const decided = decideBySetup(story, findings, injected);
  const left = leftovers(story);
  if (left.length === 0) return decided;
  return {
    verdict: decided.verdict === 'pass' ? 'error' : decided.verdict,
    reasons: [...decided.reasons, ...left],
  };
}

function leftovers(story: RunStory): readonly string[] {
  return ofKind(story.events, 'leftover').map(({ message }) => message);
}

function decideBySetup(
  story: RunStory,
  findings: readonly Finding[],
  injected: number,
): Pick<Evaluation, 'verdict' | 'reasons'> {
  const reasons = reasonsOf(findings);
  const verdict = compose(findings);
  const wanted = wantedFaults(story.plan, story.topology, story.events);
  // If the plan expects a failure, it may come before the first fault.
  const ended = wantsFailure(story.plan) && ofKind(story.events, 'broken').length > 0;
  if (verdict !== 'pass' || injected >= wanted || ended) return { verdict, reasons };
  const short = `the run ended after ${injected} of ${wanted} faults`;
  return { verdict: 'inconclusive', reasons: [short, ...reasons] };
}
