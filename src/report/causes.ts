import { unknownCause } from '../checker/causes/catalogue.ts';
import { reasonsOf } from '../checker/compose.ts';
import type { Report } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';

/** One cause with all the checks that failed because of it. */
interface Cause {
  readonly text: string;
  /** What each check saw; empty when the reason comes from no check. */
  readonly checks: readonly Finding[];
  /** It decides nothing: the plan or the fault says that these checks fail. */
  readonly expected?: true;
  /** It names what the run could not remove, which no summary may leave out. */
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
  const causes = [...Map.groupBy(shown, textOf)].map(([text, checks]) => ({ text, checks }));
  const excused = checks.filter(({ verdict, expectedRed }) => verdict !== 'pass' && expectedRed);
  const expected = [...Map.groupBy(excused, textOf)].map(([text, checks]) => ({
    text: `As expected: ${text}`,
    checks,
    expected: true,
  }));
  const fromChecks = new Set(reasonsOf(checks));
  const others = reasons
    .filter((line) => !fromChecks.has(line))
    .map(
      (text): Cause => ({ text, checks: [], ...(leftovers.includes(text) && { leftover: true }) }),
    );
  return verdict === 'error'
    ? [...others, ...causes]
    : [...causes, ...others, ...(verdict === 'pass' ? notes(report) : []), ...expected];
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
  return [...Map.groupBy(noted, ({ id }) => id).values()].flatMap((all) => {
    const last = all.at(-1);
    return last?.note === undefined ? [] : [{ text: last.note, checks: [last] }];
  });
}

/**
 * A busy machine leaves several checks inconclusive, each with its own text. For a reader that
 * is one cause.
 */
const busy =
  'The host was overloaded: its processes got no CPU for seconds. Run again with more CPU, a longer --node-timeout or a lower --rate';

function textOf(finding: Finding): string {
  if (finding.why === unknownCause) return `${finding.observed}. ${unknownCause}`;
  return finding.why ?? (finding.starved ? busy : finding.observed);
}
