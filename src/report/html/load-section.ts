import { latenciesOf } from '../../checker/availability/latencies.ts';
import { type History, isAcknowledged } from '../../checker/history.ts';
import { firstFrom } from '../../model/ascending.ts';
import type { FaultRecord } from '../../model/fault.ts';
import type { Report } from '../../model/report.ts';
import { requestCounts } from '../answers/tally.ts';
import { html, type Markup } from './markup.ts';
import { foldedSection } from './section.ts';
import { cardTable, table } from './table.ts';

/** The outcomes of the requests, and their latency before, during and after the faults. */
export function load(report: Report, history: History): Markup {
  const { operations: o, faults } = report;
  const columns = [
    ['attempted', o.attempted],
    ['acknowledged', o.ok],
    ['rejected', o.rejected],
    ['indeterminate', o.indeterminate],
    ...requestCounts(report),
    ...(o.jobs ? [] : ([['stale', o.stale]] as const)),
  ] as const;
  const totals = html`<tr>${columns.map(([, value]) => html`<td>${value}</td>`)}</tr>`;
  const { p50, p95, p99, max } = o.latencyUs;
  const whole = { what: 'the whole run', rate: null, p50, p95, p99, max };
  const parts = history.size === 0 ? [] : periods(faults, history);
  const rows = [...parts, whole].map(
    (part) =>
      html`<tr><th scope="row">${part.what}</th><td>${part.rate}</td><td>${ms(part.p50)}</td><td>${ms(part.p95)}</td><td>${ms(part.p99)}</td><td>${ms(part.max)}</td></tr>`,
  );
  const content = html`${cardTable(
    null,
    columns.map(([title]) => title),
    [totals],
  )}
${table(
  'Acknowledged requests: rate, and latency from the scheduled start',
  ['', 'requests/s', 'p50', 'p95', 'p99', 'max'],
  rows,
)}`;
  return foldedSection('load', 'Requests', content);
}

interface Period {
  readonly what: string;
  readonly rate: number | null;
  readonly p50: number | null;
  readonly p95: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}

/** The times before the first fault, from there until the last one is over, and after that. */
function periods(faults: readonly FaultRecord[], history: History): readonly Period[] {
  const begins = faults.flatMap(({ timeline }) => timeline.injectedMs ?? []);
  const ends = faults.flatMap(({ timeline: { redundantMs, firstOkMs } }) =>
    redundantMs === null && firstOkMs === null ? [] : Math.max(redundantMs ?? 0, firstOkMs ?? 0),
  );
  if (begins.length === 0) return [];
  const fromUs = Math.min(...begins) * 1000;
  const first = history.startUs[0] ?? 0;
  const last = history.startUs[history.size - 1] ?? 0;
  const toUs = ends.length === 0 ? last : Math.min(last, Math.max(...ends) * 1000);
  return [
    period('before the fault', history, first, fromUs),
    period('until all replicas were in sync again', history, fromUs, toUs),
    period('after it', history, toUs, last + 1),
  ].filter(({ p50 }) => p50 !== null);
}

function period(what: string, history: History, fromUs: number, toUs: number): Period {
  const from = firstFrom(history.startUs, fromUs);
  const to = firstFrom(history.startUs, toUs);
  let acknowledged = 0;
  for (let index = from; index < to; index++) {
    if (isAcknowledged(history, index)) acknowledged++;
  }
  const seconds = (toUs - fromUs) / 1e6;
  return {
    what,
    rate: seconds > 0 ? Math.round(acknowledged / seconds) : null,
    ...latenciesOf(history, { from, to }),
  };
}

function ms(us: number | null): string {
  return us === null ? '–' : `${(us / 1000).toFixed(1)} ms`;
}
