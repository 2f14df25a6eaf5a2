import type { Report } from '../../src/model/report.ts';
import { escapedCell } from '../../src/report/markdown.ts';
import { faultCell } from '../../src/report/tables/client-table.ts';
import { table } from '../docs/table.ts';

const begin = '<!-- measured:clients -->';
const end = '<!-- /measured:clients -->';

/**
 * The table of docs/clients.md: a row for each library, options and topology, and a column for each
 * fault. A later report replaces what an earlier one says about the same cell.
 */
export function measuredClients(reports: readonly Report[]): string {
  const rows = new Map<string, { names: readonly string[]; cells: Map<string, string> }>();
  const faultNames = new Set<string>();
  const add = (names: readonly string[], fault: string, cell: string) => {
    const row = rows.get(names.join(' ')) ?? { names, cells: new Map() };
    rows.set(names.join(' '), row);
    row.cells.set(fault, cell);
    faultNames.add(fault);
  };
  for (const { environment, clients = [] } of reports) {
    const { topology, provider } = environment;
    const where = provider === 'embedded' ? topology : `${topology} on ${provider}`;
    for (const { name, version, preset, options, faults } of clients) {
      const isUntuned = preset === 'tuned' && Object.keys(options).length === 0;
      const names = [name, version, where, isUntuned ? 'tuned (same as defaults)' : preset];
      for (const [fault, results] of Map.groupBy(faults, (one) => one.name)) {
        add(names, fault, faultCell(results));
      }
    }
  }
  const lines = [...rows]
    .sort(([a], [b]) => a.localeCompare(b, 'en'))
    .map(([, { names, cells }]) => [
      ...names.map(escapedCell),
      ...[...faultNames].map((fault) => {
        const cell = cells.get(fault) ?? '–';
        return cell.startsWith('fail') ? `**${cell}**` : cell;
      }),
    ]);
  const heads = ['library', 'version', 'topology', 'options'];
  return [
    table([...heads, ...[...faultNames].map((name) => `\`${name}\``)], lines).trimEnd(),
    `Each cell is the longest time without an acknowledged write in one run, and a pass unless it says otherwise. A silent master comes back, so a client that would wait for ever shows the time until then. Measured with \`npm run measure -- clients\` on ${conditionsOf(reports)}.`,
  ].join('\n\n');
}

export function conditionsOf(reports: readonly Report[]): string {
  const distinct = (values: readonly (string | number)[]) => [...new Set(values)].join(' or ');
  const byProvider = Map.groupBy(reports, ({ environment }) => environment.provider);
  const conditions = [...byProvider].map(([provider, runs]) => {
    const timeouts = runs.flatMap(({ plan }) => plan.setup.nodeTimeoutMs ?? []);
    const facts = [
      `Redis ${distinct(runs.map(({ environment }) => `${environment.redis}`))}`,
      ...(timeouts.length > 0
        ? [`node timeout ${distinct(timeouts.map((ms) => ms / 1000))} s`]
        : []),
      `${distinct(runs.map(({ environment }) => environment.host.cpus))} CPUs`,
      distinct(runs.map(({ run }) => run.startedAt.slice(0, 10))),
    ];
    return `${provider} (${facts.join(', ')})`;
  });
  return conditions.join(' and ');
}

/** The page with `text` between its markers; null when it lacks them. */
export function withMeasuredClients(page: string, text: string): string | null {
  const [from, to] = [page.indexOf(begin), page.indexOf(end)];
  if (from < 0 || to < from) return null;
  return `${page.slice(0, from)}${begin}\n\n${text}\n\n${page.slice(to)}`;
}
