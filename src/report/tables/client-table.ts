import { clientLabel } from '../../model/client/label.ts';
import { formatMs } from '../../model/duration.ts';
import type { ClientFaultResult, ClientResult } from '../../model/report.ts';
import type { Snippet } from '../../model/verdict/fix.ts';
import { escapedCell as cell } from '../markdown.ts';
import { snippetMarkdown } from '../text/fix-text.ts';
import { plural } from '../text/plural.ts';
import { markedVerdict } from '../verdict-marks.ts';
import { markdownTable, terminalTable } from './tables.ts';

/** The Clients table in words, for every format. Its text is not escaped. */
export interface ClientTable {
  /** The heads of each row's `cells`. */
  readonly heads: readonly string[];
  readonly rows: readonly {
    readonly label: string;
    readonly verdict: ClientResult['verdict'];
    readonly cells: readonly string[];
    /** What decided its result, its fix and its most frequent error. */
    readonly notes: readonly string[];
    readonly code: readonly ClientCode[];
  }[];
}

interface ClientCode {
  readonly title: string;
  readonly snippet: Snippet;
}

export const clientsTitle = 'Clients';
export const appliedLateNote =
  'Applied late: the request failed for the caller and was applied all the same.';

/** With more faults than this, a column shows the worst of all faults of a name. */
const maxFaultColumns = 4;

/** One row for each client library, with a column for each fault. Null when none ran. */
export function clientTable(clients: readonly ClientResult[] = []): ClientTable | null {
  const [first] = clients;
  if (!first) return null;
  const isShort = first.faults.length <= maxFaultColumns;
  const isRepeated = new Set(first.faults.map(({ name }) => name)).size < first.faults.length;
  const headOf = ({ id, name }: ClientFaultResult) =>
    isShort && isRepeated ? `${name} (${id})` : name;
  const faults = [...new Set(first.faults.map(headOf))];
  return {
    heads: [...faults, 'lost', 'twice', 'applied late', 'healthy shards'],
    rows: clients.map((client) => ({
      label: `${clientLabel(client)}${client.informational ? ' (informational)' : ''}`,
      verdict: client.verdict,
      cells: [
        ...faults.map((head) => faultCell(client.faults.filter((one) => headOf(one) === head))),
        ...[client.lost, client.duplicates, client.appliedLate].map((count) => `${count ?? '–'}`),
        client.healthyShardsStalled === null ? '–' : client.healthyShardsStalled ? 'stalled' : 'ok',
      ],
      notes: notesOf(client),
      code: codeOf(client),
    })),
  };
}

const rank = { fail: 0, inconclusive: 1, pass: 2 } as const;

/**
 * The worst of some results: `4.2s`, `fail: not back after 45.0s`, `fail: 6.1s, 3 twice`. With a
 * queue: `fail: producers 5.4s, consumers 10.1s`.
 */
export function faultCell(results: readonly ClientFaultResult[]): string {
  const [worst] = results.toSorted(
    (a, b) => rank[a.verdict] - rank[b.verdict] || longestMs(b) - longestMs(a),
  );
  if (!worst) return '–';
  const { verdict, outageMs, recovered, lost, duplicates, consumerPauseMs, unprocessed } = worst;
  if (outageMs === null) return verdict;
  const outage = `${recovered ? '' : 'not back after '}${formatMs(outageMs)}`;
  const figures = [
    ...(consumerPauseMs === undefined
      ? [outage]
      : [`producers ${outage}`, `consumers ${formatMs(consumerPauseMs)}`]),
    ...(unprocessed ? [`${unprocessed} unprocessed`] : []),
    ...(lost ? [`${lost} lost`] : []),
    ...(duplicates ? [`${duplicates} twice`] : []),
  ];
  return `${verdict === 'pass' ? '' : `${verdict}: `}${figures.join(', ')}`;
}

function longestMs({ outageMs, consumerPauseMs = 0 }: ClientFaultResult): number {
  return Math.max(outageMs ?? 0, consumerPauseMs);
}

function notesOf(client: ClientResult): readonly string[] {
  const { name, verdict, reason, advice, outageMs, redisOutageMs, topError } = client;
  const times =
    outageMs === null || redisOutageMs === null
      ? reason
      : `Redis was writable after ${formatMs(redisOutageMs)}; ${name} took ${formatMs(outageMs)}`;
  const words = topError?.message ? `: ${topError.message}` : ', no answer from the library';
  return [
    verdict === 'pass' ? times : reason,
    ...(advice === undefined ? [] : [advice]),
    ...(topError
      ? [`Most frequent error (${plural(topError.count, 'request')}): ${topError.error}${words}`]
      : []),
  ];
}

/** The fix of a client that decides the verdict stands at its check. */
function codeOf({ optionsCode, fixCode, informational }: ClientResult): readonly ClientCode[] {
  return [
    ...(optionsCode ? [{ title: 'Options', snippet: optionsCode }] : []),
    ...(fixCode && informational ? [{ title: 'Fix', snippet: fixCode }] : []),
  ];
}

/** The table for a terminal. Only clients that did not pass get all their notes. */
export function clientLines(clients: readonly ClientResult[] | undefined): readonly string[] {
  const table = clientTable(clients);
  if (table === null) return [];
  const rows = table.rows.map(({ label, verdict, cells }) => [label, verdict, ...cells]);
  return [
    ...terminalTable(['client', 'result', ...table.heads], rows),
    appliedLateNote,
    '',
    ...table.rows.flatMap(({ label, verdict, notes: [first, ...more], code }) => [
      `${label}: ${first}`,
      ...(verdict === 'pass'
        ? []
        : [...more, ...code.flatMap(codeLines)].map((line) => `  ${line}`)),
    ]),
  ];
}

function codeLines({ title, snippet }: ClientCode): readonly string[] {
  return [`${title}:`, ...snippet.text.split('\n').map((line) => `  ${line}`)];
}

export function clientsMarkdown(clients: readonly ClientResult[] | undefined): string {
  const table = clientTable(clients);
  if (table === null) return '';
  const rows = table.rows.map(({ label, verdict, cells }) => [
    cell(label),
    markedVerdict(verdict),
    ...cells.map(cell),
  ]);
  const heads = ['client', 'result', ...table.heads];
  return [
    `### ${clientsTitle}`,
    '',
    ...markdownTable(heads.map(cell), rows),
    '',
    appliedLateNote,
    '',
    ...table.rows.flatMap(({ label, notes: [first = '', ...more], code }) => [
      `- **${cell(label)}**: ${cell(first)}`,
      ...more.map((note) => `  - ${cell(note)}`),
      ...code.flatMap(({ title, snippet }) => [
        `  - ${title}:`,
        ...snippetMarkdown(snippet).map((line) => `    ${line}`),
      ]),
    ]),
  ].join('\n');
}
