import { unknownCause } from '../checker/causes/catalogue.ts';
import { reasonsOf } from '../checker/compose.ts';
import type { Report } from '../model/report.ts';
import { busyHostAdvice } from '../model/text/flag-advice.ts';
import { type Finding, isGuess } from '../model/verdict/finding.ts';
import { subjectText } from '../model/verdict/subject.ts';
import { equalityKey, furtherSubjects } from './equal-findings.ts';

/** One cause with all the checks that failed because of it. */
interface Cause {
  readonly text: string;
  /** What each check saw; empty when the reason comes from no check. */
  readonly checks: readonly Finding[];
  /** The plan or the fault expects these checks to fail, so the verdict is not affected. */
  readonly expected?: true;
  /** The text names what the run could not remove, which no summary may leave out. */
  readonly leftover?: true;
}

/**
 * The reasons for the verdict, each cause only once: one defect fails several checks, and each of
 * them names it. Reasons that come from no check (trouble with the machine, objects left behind)
 * follow unchanged.
 */
export function causesOf(report: Report): readonly Cause[] {
  const { checks, reasons, verdict, leftovers = [] } = report;
  const deciding = checks.filter(({ verdict, expectedRed }) => verdict !== 'pass' && !expectedRed);
  const failed = deciding.filter(({ verdict }) => verdict === 'fail');
  const shown = failed.length > 0 ? failed : deciding;
  const all = grouped(shown, report);
  const isGuessed = ({ checks: [first] }: Cause) => first !== undefined && isGuess(first);
  const isGeneral = ({ checks: [first] }: Cause) => first?.cause?.isGeneral === true;
  const isExact = (one: Cause) => one.checks[0]?.cause !== undefined && !isGeneral(one);
  const isShown = (one: Cause) => isExact(one) && !isGuessed(one);
  // A short output has only the first cause.
  const sure = all.some(isShown) ? all.toSorted((a, b) => +isGuessed(a) - +isGuessed(b)) : all;
  const causes = all.some(isExact) ? sure.toSorted((a, b) => +isGeneral(a) - +isGeneral(b)) : sure;
  const excused = checks.filter(({ verdict, expectedRed }) => verdict !== 'pass' && expectedRed);
  const expected = grouped(excused, report).map(
    ({ text, checks }): Cause => ({
      text: `As expected: ${text}`,
      checks,
      expected: true,
    }),
  );
  const fromChecks = new Set(reasonsOf(checks));
  const others = reasons
    .filter((line) => !fromChecks.has(line))
    .map(
      (text): Cause => ({ text, checks: [], ...(leftovers.includes(text) && { leftover: true }) }),
    );
  return verdict === 'error' || report.outsideMasters
    ? [...others, ...causes]
    : [...causes, ...others, ...(verdict === 'pass' ? notes(report) : []), ...expected];
}

/** Findings have one cause if they have one text, or are equal but for their subjects. */
function grouped(findings: readonly Finding[], { plan }: Report): readonly Cause[] {
  const explanationOf = (finding: Finding): string => explanation(finding, plan);
  const byText = Map.groupBy(findings, explanationOf);
  const equal = Map.groupBy(byText, ([text, [first]]) => (first && equalityKey(first)) ?? text);
  return [...equal.values()].flatMap((groups) => {
    const all = groups.flatMap(([, checks]) => checks);
    const [first, ...others] = all;
    if (first === undefined) return [];
    const further = groups.length > 1 ? furtherSubjects(all) : [];
    if (further.length === 0) return { text: explanationOf(first), checks: all };
    // The list comes first, because a long text may be cut.
    const names = [...(first.subjects ?? []), ...further].map(subjectText).join(', ');
    const listed = (text: string): string => `For each of ${names}: ${text}`;
    const explained = first.explanation && { explanation: listed(first.explanation) };
    return { text: listed(explanationOf(first)), checks: [{ ...first, ...explained }, ...others] };
  });
}

/**
 * What is worth knowing although a check passed. After several faults each check gives its last
 * note, which includes what earlier faults left behind. In a failed run notes are shown only at
 * their checks.
 */
function notes({ checks, faults }: Report): readonly Cause[] {
  // A late promotion in an attempt that another one decided says nothing about the set-up.
  const isUntimed = ({ id, faultId }: Finding) =>
    id === 'promotion' && faults.some((fault) => fault.id === faultId && fault.untimed);
  const noted = checks.filter((one) => one.verdict === 'pass' && one.note && !isUntimed(one));
  const last = [...Map.groupBy(noted, ({ id }) => id).values()].flatMap((all) => all.slice(-1));
  const byText = Map.groupBy(last, ({ note = '' }) => note);
  return [...byText].map(([text, checks]) => ({ text, checks }));
}

/**
 * A busy machine leaves several checks inconclusive, each with its own text. For a reader that
 * is one cause.
 */
function busyText(plan: Report['plan']): string {
  return `The host was overloaded: its processes had to wait for CPU. Run again with ${busyHostAdvice(plan)}`;
}

function explanation(finding: Finding, plan: Report['plan']): string {
  if (finding.why === unknownCause) return `${finding.observed}. ${unknownCause}`;
  return finding.why ?? (finding.starved ? busyText(plan) : finding.observed);
}
