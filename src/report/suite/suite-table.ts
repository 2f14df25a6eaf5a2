import { classOfRow } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { faultClasses } from '../../model/schema/names.ts';
import {
  needsEveryClaim,
  type RowFigures,
  type RowOutcome,
  ranAgainText,
  type SuiteReport,
  type SuiteRow,
} from '../../model/suite.ts';
import { partText, type SuiteHead } from '../../model/suite-part.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { answerLabels } from '../answers/answers.ts';
import { lostWritesText, reservationOf, verdictText } from '../answers/losses.ts';
import { rtoText } from '../answers/rto.ts';
import { tallyText } from '../answers/tally.ts';
import { escapedCell, withinLimit } from '../markdown.ts';
import { markdownTable, terminalTable } from '../tables/tables.ts';
import { assumptionLines } from '../text/assumptions.ts';
import { notJudgedText } from '../text/not-judged-text.ts';
import { type Line, labelled, plainText, verdictTones } from '../text/terminal-lines.ts';
import { shortWarningLines, warningLines, warningsMarkdown } from '../text/warning-text.ts';
import { lossMark, verdictMarks } from '../verdict-marks.ts';
import { isDeciding } from './suite.ts';

export const heads = [
  'Fault',
  'Outcome',
  answerLabels.outage,
  answerLabels.losses,
  'Time degraded',
];
const shortHeads = ['Fault', 'Outcome', 'RTO', 'RPO', 'Degraded'];

const outcomeNames: Readonly<Record<RowOutcome, string>> = {
  pass: 'passed',
  fail: 'failed',
  inconclusive: 'inconclusive',
  error: 'error',
  skipped: 'skipped',
  'over-budget': 'over budget',
  'not-run': 'not run',
};
const notMeasured = 'not measured';

export const hasRun = ({ outcome }: SuiteRow) => outcome in verdictMarks;
export const isExcused = (row: SuiteRow) => hasRun(row) && !isDeciding(row);
export const hasLoss = ({ figures }: Pick<SuiteRow, 'figures'>) =>
  Boolean(figures?.lost || figures?.otherKeysLost);

export function outcomeText(row: SuiteRow): string {
  return `${outcomeNames[row.outcome]}${isExcused(row) ? ' (not required)' : ''}`;
}

/** The cells of the last three columns. */
export function figureCells({ figures }: SuiteRow): readonly string[] {
  if (figures === null) return ['–', '–', '–'];
  const { outageMs, survivingGapMs, outageExact, heldMs = null, degradedMs, recovered } = figures;
  const ms = survivingGapMs ?? outageMs;
  const rto =
    ms === null
      ? notMeasured
      : rtoText({
          ms,
          atLeast: outageExact ? null : 'never-ended',
          heldMs,
          mark: figures.outageMark,
        });
  return [
    figures.appOutage ? `${rto}; app ${figures.appOutage}` : rto,
    lostText(figures),
    degradedMs !== null ? formatMs(degradedMs) : recovered ? notMeasured : 'not recovered',
  ];
}

function lostText({ lost, lostExact, otherKeysLost }: RowFigures): string {
  const count = lost === null ? notMeasured : tallyText({ count: lost, exact: lostExact });
  return otherKeysLost ? `${count}; other keys lost` : count;
}

/** `6 passed, 1 failed (not required), 3 skipped`. */
export function countsText({ rows, suite }: SuiteReport): string {
  const counts = [...Map.groupBy(rows, outcomeText)].map(([name, all]) => `${all.length} ${name}`);
  // The verdict leaves these rows out, and the set-up would need a manual repair.
  const down = rows.flatMap((row) =>
    isExcused(row) && row.outcome === 'fail' && row.figures?.recovered === false ? row.id : [],
  );
  return `${suite.interrupted ? 'Interrupted: ' : ''}${counts.join(', ')}${down.length > 0 ? `; never recovered from ${down.join(', ')}` : ''}`;
}

export function reservationOfSuite(report: SuiteReport): string | null {
  return reservationOf(report, lossText(report));
}

/** What a passed suite lost, and where: `170 writes lost in partition`. Null for any other suite. */
function lossText({ verdict, rows }: SuiteReport): string | null {
  const lossy = rows.filter(hasLoss);
  if (verdict !== 'pass' || lossy.length === 0) return null;
  const count = lossy.reduce((sum, { figures }) => sum + (figures?.lost ?? 0), 0);
  const exact = lossy.every(({ figures }) => figures?.lostExact);
  const what = count > 0 ? lostWritesText({ count, exact }) : 'keys lost';
  return `${what} in ${lossy.map(({ id }) => id).join(', ')}`;
}

function seedText({ seed, merged }: SuiteHead): string {
  if (!merged || merged.parts.every((part) => part.seed === seed)) return `seed ${seed}`;
  return `seeds ${merged.parts.map((part) => `${part.seed} (part ${part.index})`).join(', ')}`;
}

function partLines({ part, merged }: SuiteHead): readonly string[] {
  if (part) return [`This is ${partText(part)}; \`merge\` gives the verdict of the whole suite.`];
  if (!merged) return [];
  return [
    `Parts merged: ${merged.parts.length} of ${merged.count}. The time is that of the longest.`,
  ];
}

function inferenceLines(suite: SuiteReport['suite']): readonly string[] {
  return (suite.inferredClaims ?? []).map(
    (claim) =>
      `Redis is required to survive faults of class ${claim}, because every server saves to a PersistentVolumeClaim; to accept a failure in that class, write claims: [one-pod].`,
  );
}

export function contextLines({ environment, suite, rows }: SuiteReport): readonly string[] {
  const budget = suite.budgetMs === null ? '' : ` of a budget of ${formatMs(suite.budgetMs)}`;
  const jobs = suite.jobs === undefined ? '' : ` with ${suite.jobs} jobs`;
  const took = `${seedText(suite)}; took ${formatMs(suite.wallMs)}${budget}${jobs}`;
  const [ofClass, ofAll] = [
    rows.filter((row) => !needsEveryClaim(row)),
    rows.filter(needsEveryClaim),
  ];
  const unclaimed = [...new Set(ofClass.filter(isExcused).map(classOfRow))];
  const failed = ofAll.flatMap((row) => (isExcused(row) && row.outcome === 'fail' ? row.id : []));
  const classes = faultClasses.filter(
    (one) =>
      one === 'one-pod' ||
      unclaimed.includes(one) ||
      ofClass.some((row) => row.claimed && classOfRow(row) === one),
  );
  return [
    environment === null ? took : `${environment}; ${took}`,
    ...partLines(suite),
    ...inferenceLines(suite),
    ...rows.flatMap(({ id, ranAgain }) => (ranAgain ? ranAgainText(id, ranAgain) : [])),
    ...(unclaimed.length > 0
      ? [
          `Redis is not required to survive faults of class ${unclaimed.join(' or ')}; to make them count, pass --claims ${classes.join()}.`,
        ]
      : []),
    ...failed.map((id) => `${id} counts only if --claims has every class, or --only names it.`),
    ...rows.flatMap((row) =>
      !row.claimed && row.decides && row.outcome === 'fail'
        ? `${row.id} is not required (--claims), but nothing excuses this failure.`
        : [],
    ),
  ];
}

/** What the table does not show: the suite's own reasons, rows that it lacks, and leftovers. */
export function remarks({ reasons, rows }: SuiteReport): readonly string[] {
  const untested = rows.filter((row) => row.decides && !hasRun(row) && row.outcome !== 'not-run');
  return [
    ...reasons.filter((reason) => !rows.some(({ id, detail }) => reason === `${id}: ${detail}`)),
    ...(untested.length > 0
      ? [`the suite cannot pass without ${untested.map(({ id }) => id).join(', ')}`]
      : []),
    ...rows.flatMap(({ id, detail, leftovers = [] }) =>
      leftovers.flatMap((leftover) => (leftover === detail ? [] : `${id}: ${leftover}`)),
    ),
  ];
}

/** What the plan assumed, and what the rows did not judge, with the rows that left out the same in one line. */
export function notJudgedRemarks({ rows, assumes }: SuiteReport): readonly string[] {
  const unjudged = [...Map.groupBy(rows, ({ notJudged }) => notJudgedText(notJudged))].flatMap(
    ([text, same]) =>
      text === '' ? [] : `not judged in ${same.map(({ id }) => id).join(', ')}: ${text}`,
  );
  return [...assumptionLines(assumes), ...unjudged];
}

/** One row as it ends: `partition: passed; write outage 4.1s, lost writes 170`. */
export function rowResult(row: SuiteRow): {
  readonly text: string;
  readonly tone: 'good' | 'bad' | 'open';
} {
  const { id, outcome, figures, detail } = row;
  const [outage, lost] = figureCells(row);
  const parts = [
    `${id}: ${outcomeText(row)}`,
    ...(figures ? [`write outage: ${outage}`, `writes lost: ${lost}`] : []),
    ...(outcome === 'pass' ? [] : [detail]),
  ];
  const isBad = (outcome === 'fail' || outcome === 'error') && !isExcused(row);
  const isGood = outcome === 'pass' && !hasLoss(row);
  return { text: parts.join('; '), tone: isBad ? 'bad' : isGood ? 'good' : 'open' };
}

/** For a terminal. The verdict has the rows that decided it, and notes explain the other rows. */
export function suiteLines(
  report: SuiteReport,
  reportDir: string,
  verbose = false,
): readonly Line[] {
  const { rows, verdict, warnings } = report;
  const cells = rows.map((row) => [row.id, outcomeText(row), ...figureCells(row)]);
  const deciding = rows.filter((row) => hasRun(row) && isDeciding(row) && row.outcome !== 'pass');
  const others = rows.filter(
    (row) => !deciding.includes(row) && (row.outcome !== 'pass' || hasLoss(row)),
  );
  const detailsOf = (some: readonly SuiteRow[]): string[] =>
    [...Map.groupBy(some, ({ detail }) => detail)].map(
      ([detail, equal]) => `${equal.map(({ id }) => id).join(', ')}: ${detail}`,
    );
  const note = (label: string, text: string, maxLines = Infinity): Line[] =>
    verbose ? [label + text] : labelled(label, text, { maxLines });
  const reserved = reservationOfSuite(report);
  const folder = deciding.find((row) => row.report !== null)?.report;
  const table = [
    { wide: terminalTable(heads, cells), narrow: terminalTable(shortHeads, cells) },
    '',
  ];
  const answer = [
    ...labelled(
      `${verdictText(verdict.toUpperCase(), reserved)}${reserved === null ? '  ' : '; faults: '}`,
      countsText(report),
      { tone: reserved === null ? verdictTones[verdict] : 'open' },
    ),
    ...remarks(report).map((text) => `  - ${text}`),
    ...detailsOf(deciding).flatMap((text, at) => note('  - ', text, at === 0 ? Infinity : 2)),
    ...notJudgedRemarks(report).flatMap((text) => note('  - ', text)),
    '',
  ];
  const context = [
    ...contextLines(report).flatMap((text) => note('', text)),
    ...detailsOf(others).flatMap((text) => note('NOTE  ', text, 2)),
    ...(verbose ? warningLines : shortWarningLines)(warnings),
    '',
  ];
  return [
    '',
    ...answer,
    ...table,
    ...context,
    `report: ${reportDir}/report.html, suite.json, summary.md`,
    ...(folder ? [`detail: redis-k8s-chaos check ${shellWord(`${reportDir}/${folder}`)}`] : []),
  ];
}

/** The same without colour, for a log. */
export function suiteText(...args: Parameters<typeof suiteLines>): string {
  return `${plainText(suiteLines(...args))}\n`;
}

function markOf(row: SuiteRow): string {
  if (!hasRun(row) || isExcused(row)) return '';
  const isLossy = row.outcome === 'pass' && hasLoss(row);
  return `${isLossy ? lossMark : verdictMarks[row.outcome as keyof typeof verdictMarks]} `;
}

/** For a job summary, where links into the folder would lead nowhere. */
export function suiteMarkdown(report: SuiteReport): string {
  const rows = report.rows.map((row) => {
    const detail = escapedCell(row.detail);
    return [row.id, `${markOf(row)}${outcomeText(row)}`, ...figureCells(row), detail];
  });
  const reserved = reservationOfSuite(report);
  const parts = [
    reserved === null
      ? `## ${verdictMarks[report.verdict]} ${countsText(report)}`
      : `## ${lossMark} Pass, ${reserved}: ${countsText(report)}`,
    ...[...remarks(report), ...notJudgedRemarks(report)].map(escapedCell),
    markdownTable([...heads, 'Details'], rows).join('\n'),
    ...contextLines(report).map(escapedCell),
    warningsMarkdown(report.warnings),
  ];
  return withinLimit(`${parts.filter((part) => part !== '').join('\n\n')}\n`, 'suite.json');
}
