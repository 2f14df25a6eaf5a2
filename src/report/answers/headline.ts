import { isShipped } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import { type CheckTraits, checkTraits } from '../../model/verdict/checks.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { afterDecided, decidedText } from '../decided.ts';
import { failedFaultsSuffix } from '../text/crash-text.ts';
import { doneText, zonesText } from '../text/fault-text.ts';
import { withStalledHost } from '../text/host-text.ts';
import { plural } from '../text/plural.ts';
import { openReturnText } from '../text/return-text.ts';
import { capitalised } from '../verdict-marks.ts';

/**
 * The line beside the verdict. A failure says what broke: `redis-0 came back with its old address`.
 * An inconclusive run opens with what was decided all the same. A pass says what was done.
 * A verdict on the shipped manifests says so, because it is easily taken for one on the user's.
 */
export function headline(report: Report): string {
  return `${outcomeText(report)}${isShipped(report.plan.setup) ? ' (sample set-up)' : ''}`;
}

function outcomeText(report: Report): string {
  const { verdict, checks, outsideMasters } = report;
  if (outsideMasters)
    return `The set-up connected to ${outsideMasters.join(', ')}, outside the test cluster`;
  const deciding = checks.filter(({ expectedRed, asPlanned }) => !expectedRed && !asPlanned);
  const failed = deciding.filter((check) => check.verdict === 'fail');
  if (verdict === 'fail' && failed.length > 0)
    return withStalledHost(report, failureText(report, failed));
  if (verdict === 'error') return errorText(report);
  const done = [
    doneText(report),
    stayedDownText(report),
    missedHandoverText(report),
    openReturnText(report.faults),
  ]
    .filter((part) => part !== null)
    .join('; ');
  const open = deciding.filter((check) => check.verdict === 'inconclusive');
  if (verdict !== 'inconclusive') return done;
  if (decidedText(report) === null) return `${done}; ${undecidedText(open)}`;
  return `${capitalised(afterDecided(report, undecidedText(open, 'there is ')))}. ${done}`;
}

/** A fault of an unclaimed class cannot fail the run, but nobody should read that it was survived. */
function stayedDownText({ checks, faults, operations }: Report): string | null {
  const excused = checks.filter(
    ({ verdict, expectedRed, asPlanned }) => verdict === 'fail' && expectedRed && !asPlanned,
  );
  const isDown =
    operations.longestSurvivingGap?.ended === false ||
    faults.some(
      ({ id, mode }) => mode === 'unrecovered' && excused.some((one) => one.faultId === id),
    );
  return isDown && excused.length > 0
    ? 'the set-up did not recover, which the plan does not require for this fault'
    : null;
}

function missedHandoverText({ faults }: Report): string | null {
  const missed = faults.filter(({ missedHandover }) => missedHandover).length;
  if (missed === 0) return null;
  const often = faults.some(({ handover }) => handover) ? ` in ${plural(missed, 'fault')}` : '';
  return `the master's preStop hook did not hand over${often}`;
}

/** At most one thing that broke in the set-up, and one that its users noticed. */
function failureText(report: Report, failed: readonly Finding[]): string {
  const { faults } = report;
  const first = (...kinds: readonly CheckTraits['breaks'][]) =>
    kinds.flatMap((kind) => failed.filter(({ id }) => checkTraits[id].breaks === kind))[0];
  const wordsOf = (finding: Finding) => {
    const clients =
      finding.client === undefined ? [] : failed.filter(({ id }) => id === finding.id);
    const probes = new Set(finding.probe ? failed.flatMap(({ probe }) => probe ?? []) : []);
    const [count, what] = probes.size > 0 ? [probes.size, 'probe'] : [clients.length, 'client'];
    const more = count > 1 ? ` (and ${plural(count - 1, `more ${what}`)})` : '';
    return `${finding.headline ?? checkTraits[finding.id].failure}${more}`;
  };
  const broken = first('precondition', 'structure');
  const noticed = first('data', 'service');
  const emptied = first('data') ? emptiedText(faults) : null;
  // One cause may give both findings its headline.
  const parts = new Set([broken ? wordsOf(broken) : emptied, noticed ? wordsOf(noticed) : null]);
  const text = [...parts].filter((part) => part !== null).join('. ');
  const named = [broken, noticed].filter(
    (one) => one !== undefined && one.id !== 'topology-formed',
  );
  const hit = faults.filter(({ id }) => named.some((one) => (one?.faultId ?? id) === id));
  const zones = zonesText(hit);
  const all = `${text}${otherWorkersText(report, failed, text)}${failedFaultsSuffix(report)}`;
  return zones === null ? all : `${all} (outage of ${zones})`;
}

/** Names the workloads that failed `work-resumes` and that the headline so far leaves out. */
function otherWorkersText(
  { eventLines }: Report,
  failed: readonly Finding[],
  text: string,
): string {
  const faultIds = failed.filter(({ id }) => id === 'work-resumes').map(({ faultId }) => faultId);
  const words = text.split(' ');
  const others = (eventLines?.work ?? [])
    .filter(({ verdict, faultId }) => verdict === 'fail' && faultIds.includes(faultId))
    .map(({ workload }) => workload)
    .filter((workload) => !words.includes(workload));
  return others.length === 0 ? '' : `; ${[...new Set(others)].join(', ')} also stood still`;
}

/** Only with a single victim is it certain that the loss came with it. */
function emptiedText([victim, ...others]: Report['faults']): string | null {
  return victim?.mode === 'wiped' && others.length === 0
    ? `${victim.target.pod} came back empty`
    : null;
}

const maxErrorLength = 100;

/** The error without its details and advice, which follow in full below the headline. */
function errorText({ reasons: [reason = ''] }: Report): string {
  const [clause = ''] = reason.split(/ \(|; |\n/);
  const isShort = clause !== '' && clause.length <= maxErrorLength;
  return `The run could not be completed${isShort ? `: ${clause}` : ''}`;
}

/** With more inconclusive checks a headline only counts them. */
const fewChecks = 2;

function undecidedText(open: readonly Finding[], lead = ''): string {
  if (open.some(({ starved }) => starved)) return 'the host was too busy for a verdict';
  const ids = [...new Set(open.map(({ id }) => id))];
  if (ids.length === 0) return `${lead}too little evidence for a verdict`;
  const which = ids.length > fewChecks ? `${ids.length} checks` : ids.join(' and ');
  return `${lead}too little evidence for ${which}`;
}
