import { formatMs } from '../../model/duration.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { markedText } from '../answers/marked.ts';
import { escapedCell, joinBlocks } from '../markdown.ts';
import { markdownTable, terminalTable } from '../tables/tables.ts';
import { plural } from '../text/plural.ts';
import { wrap } from '../text/terminal-lines.ts';
import { lossMark, verdictMarks } from '../verdict-marks.ts';
import { distinct, type Matrix, type MatrixRun } from './matrix.ts';
import { hasLoss } from './suite-table.ts';

export const matrixLegend =
  'A range spans the runs of a cell. "Lost" counts acknowledged writes. The outage is the longest time without a write; "via" names a plain Service, and "held" means that the run itself kept the fault in force. Times mostly reflect timeouts, and rank nothing. An empty cell did not run.';

/** The words of a cell that has runs. */
export interface CellText {
  /** `plain` where the set-up does not claim the row or never met its fault, and `lossy` for a pass that lost data. */
  readonly tone: Verdict | 'lossy' | 'plain';
  readonly counts: string;
  readonly failure: readonly string[];
  readonly losses: readonly string[];
  readonly outages: readonly string[];
}

export function cellText(all: readonly MatrixRun[]): CellText {
  // The failure and the figures of a run that ended early belong to another fault.
  const runs = all.filter(({ failedEarly }) => !failedEarly);
  const early = all.length - runs.length;
  const before = `${early} failed before this fault`;
  if (runs.length === 0)
    return { tone: 'plain', counts: 'not tested', failure: [before], losses: [], outages: [] };
  const count = (outcome: Verdict) => runs.filter((run) => run.outcome === outcome).length;
  const judged = count('pass') + count('fail');
  const isClaimed = runs.some(({ claimed }) => claimed);
  const counts = [
    judged > 0 ? `${count('fail')} of ${judged} failed` : [],
    early > 0 ? before : [],
    count('inconclusive') > 0 ? `${count('inconclusive')} inconclusive` : [],
    count('error') > 0 ? plural(count('error'), 'error') : [],
  ];
  const worst = (['fail', 'error', 'inconclusive'] as const).find((one) => count(one) > 0);
  const [first, ...others] = distinct(
    runs.flatMap(({ failures, guesses }) =>
      failures.map((id) => (guesses?.includes(id) ? `${id} (a guess)` : id)),
    ),
  );
  return {
    tone: isClaimed ? (worst ?? (runs.some(hasLoss) ? 'lossy' : 'pass')) : 'plain',
    counts: `${counts.flat().join(', ')}${isClaimed ? '' : ' (not required)'}`,
    failure: first ? [others.length > 0 ? `${first} +${others.length}` : first] : [],
    losses: lossLines(runs),
    outages: outageLines(runs),
  };
}

/** A run without a verdict can prove a loss, but not that there was none. */
function lossLines(runs: readonly MatrixRun[]): readonly string[] {
  const counted = runs.flatMap(({ outcome, figures }) =>
    figures && (figures.lost || outcome === 'pass' || outcome === 'fail') ? figures : [],
  );
  const counts = counted.flatMap(({ lost }) => lost ?? []);
  const isExact = counted.every(({ lostExact }) => lostExact);
  const ofRepeats = runs.some((run) => run.hasRepeats && run.figures?.lost) ? ', with repeats' : '';
  const text =
    isExact || counts.some((count) => count > 0)
      ? `${rangeText(counts, isExact, String)} lost${ofRepeats}`
      : 'loss not measured';
  return [
    ...(counted.length > 0 ? [text] : []),
    ...(runs.some(({ figures }) => figures?.otherKeysLost) ? ['other keys lost'] : []),
    ...distinct(runs.filter(hasLoss).flatMap(boundText)),
  ];
}

/** Which client is attached decides a partition's verdict, but only the settings bound its loss. */
function boundText({ writeFence }: MatrixRun): readonly string[] {
  if (!writeFence) return [];
  const { setting, ms } = writeFence;
  if (ms === null) return ['no setting bounds the loss'];
  return [`bounded by ${setting}${ms === undefined ? '' : ` (${formatMs(ms)})`}`];
}

/** One line for each way to the master, because their times cannot be pooled. */
function outageLines(runs: readonly MatrixRun[]): readonly string[] {
  const ways = Map.groupBy(
    runs.flatMap(({ outages }) => outages),
    ({ service }) => (service === null ? '' : ` via ${service}`),
  );
  return [...ways].map(([via, all]) => {
    const times = all.map(({ ms }) => ms);
    const isExact = all.every(({ exact }) => exact);
    const held = all.some((one) => one.held) ? ' (held)' : '';
    const mark = all.find(({ ms }) => ms === Math.max(...times))?.mark;
    return `outage ${markedText(rangeText(times, isExact, formatMs) + held, mark)}${via}`;
  });
}

function rangeText(values: readonly number[], isExact: boolean, format: (n: number) => string) {
  const ends = distinct([Math.min(...values), Math.max(...values)].map((end) => format(end)));
  return `${isExact ? '' : '≥'}${ends.join('–')}`;
}

function cellLines(runs: readonly MatrixRun[]): readonly string[] {
  if (runs.length === 0) return [];
  const { counts, failure, losses, outages } = cellText(runs);
  return [counts, ...failure, ...losses, ...outages];
}

const noteOf = ({ name, tested, caveats }: Matrix['setups'][number]) =>
  `${name}: ${[tested || 'no run left a report', ...caveats].join('; ')}`;

/** For a terminal. The columns that do not fit its width continue in a further block. */
export function matrixText({ columns, setups }: Matrix, width: number): string {
  const linesOf = (shown: readonly number[]) =>
    terminalTable(
      ['', ...shown.map((at) => columns[at] ?? '')],
      setups.flatMap(({ name, cells }) => {
        const texts = [[name], ...shown.map((at) => cellLines(cells[at] ?? []))];
        const length = Math.max(...texts.map((lines) => lines.length));
        return [[], ...Array.from({ length }, (_, at) => texts.map((lines) => lines[at] ?? ''))];
      }),
    );
  const blocks: number[][] = [];
  for (const at of columns.keys()) {
    const last = blocks.at(-1);
    if (last && linesOf([...last, at]).every((line) => line.length <= width)) last.push(at);
    else blocks.push([at]);
  }
  const notes = setups.flatMap((setup) => wrap(noteOf(setup), width - 2).join('\n  '));
  const parts = [...blocks.map(linesOf), notes, wrap(matrixLegend, width)];
  return `${joinBlocks(parts.map((lines) => lines.join('\n')))}\n`;
}

/** For a job summary or a manual, where links into the folders would lead nowhere. */
export function matrixMarkdown({ columns, setups }: Matrix): string {
  const cellOf = (runs: readonly MatrixRun[]) => {
    if (runs.length === 0) return '';
    const { tone } = cellText(runs);
    const mark = tone === 'plain' ? '' : `${tone === 'lossy' ? lossMark : verdictMarks[tone]} `;
    return mark + cellLines(runs).map(escapedCell).join('<br>');
  };
  const rows = setups.map(({ name, cells }) => [escapedCell(name), ...cells.map(cellOf)]);
  const notes = setups.map((setup) => `- ${escapedCell(noteOf(setup))}`);
  const table = markdownTable(['set-up', ...columns.map(escapedCell)], rows);
  return `${joinBlocks([table.join('\n'), matrixLegend, notes.join('\n')])}\n`;
}
