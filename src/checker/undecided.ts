import { hostStalls, stalledUs } from '../expectations/host-stall.ts';
import { traitsOf } from '../fault/catalogue.ts';
import type { RunEvent } from '../model/event.ts';
import { firstAttemptOf, numberOf, wantsFailure } from '../model/fault-step.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import { type Finding, isFailure } from '../model/verdict/finding.ts';
import type { UndecidedFault } from '../model/verdict/undecided-fault.ts';
import { topologyOf } from '../topology/catalogue.ts';
import { finalStates } from './applications/judge-applications.ts';
import { isOk, triesOf } from './applications/probes/tries.ts';
import { type FaultAccount, faultAccounts } from './availability/fault-account.ts';
import { liveFindings } from './families.ts';
import { indexEvidence } from './index-evidence.ts';
import { phaseUs } from './phases.ts';
import { responsibleFault } from './responsible-fault.ts';
import { type Evidence, type IndexedFault, ofKind, type RunIndex } from './run-index.ts';
import { formedFinding } from './structure/start/formed.ts';
import { isRepeatable } from './verdict/repeats.ts';
import { applyVerdictSteps } from './verdict/steps.ts';

/**
 * The faults that are worth repeating, by the evidence of a run that is still under load. There are
 * none once a check has failed, or once no repeat can lead to a pass.
 */
export function undecidedFaults(evidence: Evidence): readonly UndecidedFault[] {
  const { run, perFault, findings } = judgedSoFar(evidence);
  if (findings.some(isFailure)) return [];
  // What came before an irreversible fault was done to a set-up that no longer exists.
  const since = perFault.findLastIndex(({ fault }) => traitsOf(fault.name).irreversible) + 1;
  if (cannotPass(run, perFault, findings, since)) return [];
  const series = Map.groupBy(perFault.slice(since), ({ fault }) => firstAttemptOf(fault.id));
  return [...series].flatMap(([id, attempts]) => {
    const open = attempts.flatMap((account) =>
      findings.filter(
        (finding) =>
          finding.faultId === account.fault.id &&
          finding.decidedBy === undefined &&
          isRepeatable(run, account, finding) &&
          (finding.probe === undefined || worksNow(run, finding.probe)),
      ),
    );
    const number = numberOf(id);
    if (number === null || open.length === 0) return [];
    const checks = [...new Set(open.map((finding) => finding.id))];
    return [{ number, targets: attempts[0]?.fault.targets ?? [], checks }];
  });
}

/**
 * Whether a finding stays undecided whatever follows. Only the start and the structure after a fault
 * that another has followed are final: all else still lacks the evidence of the run's end.
 * @param since the index of the first fault that may be repeated
 */
function cannotPass(
  run: RunIndex,
  perFault: readonly FaultAccount[],
  findings: readonly Finding[],
  since: number,
): boolean {
  // An expected failure may excuse the other findings.
  if (wantsFailure(run.plan)) return false;
  const formed = run.faults[0]?.begun ? formedFinding(run) : null;
  if (formed && formed.verdict !== 'pass') return true;
  return perFault.slice(0, -1).some((account, index) => {
    const first = firstAttemptOf(account.fault.id);
    const ended = perFault.slice(0, -1).filter(({ fault }) => firstAttemptOf(fault.id) === first);
    const hasAttempts = index >= since && ended.length < (run.plan.faults.attempts ?? 1);
    return findings.some(
      (finding) =>
        finding.faultId === account.fault.id &&
        finding.verdict === 'inconclusive' &&
        !finding.expectedRed &&
        finding.decidedBy === undefined &&
        (finding.id === 'fault-landed' || checkTraits[finding.id].breaks === 'structure') &&
        !(hasAttempts && isRepeatable(run, account, finding)),
    );
  });
}

/** Whether a fault of a run that is still under load has failed a check. */
export function hasFailedFault(evidence: Evidence): boolean {
  return judgedSoFar(evidence).findings.some((one) => one.faultId !== undefined && isFailure(one));
}

function judgedSoFar(evidence: Evidence): {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
  readonly findings: readonly Finding[];
} {
  const run = asIfEnded(evidence);
  const rollbacks = new Set<IndexedFault>();
  const perFault = faultAccounts(run, { rollbacks, wasWiped: () => false }, null);
  const { repeat: findings } = applyVerdictSteps(liveFindings({ run, perFault }), {
    run,
    perFault,
    faultOf: responsibleFault(run, perFault, rollbacks),
    lossyFaultIds: [],
    finalStates: finalStates({ run, perFault }),
  });
  return { run, perFault, findings };
}

/** A probe that does not work now would have no baseline in another attempt. */
function worksNow(run: RunIndex, probe: string): boolean {
  return triesOf(run, probe).slice(-2).some(isOk);
}

/**
 * Whether the events show a stall or a failed election since the first fault that may be repeated.
 * This is much cheaper than `undecidedFaults`, which holds up the load.
 */
export function mayBeUndecided({
  topology,
  events,
}: Pick<Evidence, 'topology' | 'events'>): boolean {
  const injections = ofKind(events, 'fault').filter(({ stage }) => stage === 'inject');
  const faults = injections.slice(
    injections.findLastIndex(({ name }) => traitsOf(name).irreversible) + 1,
  );
  const sinceUs = faults[0]?.atUs;
  if (sinceUs === undefined) return false;
  // A stall may also have spoilt the first fault's baseline.
  const loadUs =
    faults.length === injections.length ? phaseUs(events, 'load-before', 'begin') : null;
  if (stalledUs(hostStalls(events), loadUs ?? sinceUs, Number.POSITIVE_INFINITY) > 0) return true;
  const isLate = (event: RunEvent): boolean =>
    event.kind === 'blind' || (event.kind === 'generator' && event.maxLagUs > lateUs);
  if (events.some((event) => event.atUs > sinceUs && isLate(event))) return true;
  const rules = topologyOf(topology);
  const epochBy = (byUs: number): number =>
    ofKind(events, 'view').reduce(
      (most, { atUs, view }) =>
        atUs > byUs ? most : Math.max(most, rules.electionEpoch(view) ?? 0),
      0,
    );
  const masters = faults.flatMap(({ targets }) => targets).filter(({ role }) => role === 'master');
  return epochBy(Number.POSITIVE_INFINITY) - epochBy(sinceUs) > masters.length;
}

/** A generator that is later than this has stalled, µs. */
const lateUs = 500_000;

/** The requests in flight are not in the history yet, which is no gap in it. */
function asIfEnded(evidence: Evidence): RunIndex {
  const atUs = evidence.events.reduce((latest, event) => Math.max(latest, event.atUs), 0);
  const ends = (['drain', 'audit'] as const).map(
    (name): RunEvent => ({ atUs, kind: 'phase', name, edge: 'begin' }),
  );
  const run = indexEvidence({ ...evidence, events: [...evidence.events, ...ends] });
  return { ...run, historyIncomplete: null, eventsIncomplete: null };
}
