import { clientLabel } from '../../model/client/label.ts';
import { formatMs } from '../../model/duration.ts';
import type { ClientFaultResult, ClientResult } from '../../model/report.ts';
import { plural } from '../text/plural.ts';
import type { Remark, Section } from './section.ts';

const note = 'Applied late: the request failed for the caller and was applied all the same.';

/** With more faults than this, a column shows the worst of all faults of a name. */
const maxFaultColumns = 4;

/** One row for each client library, with a column for each fault. */
export function clientTable(clients: readonly ClientResult[]): Section {
  const results = clients[0]?.faults ?? [];
  const isShort = results.length <= maxFaultColumns;
  const isRepeated = new Set(results.map(({ name }) => name)).size < results.length;
  const headOf = ({ id, name }: ClientFaultResult) =>
    isShort && isRepeated ? `${name} (${id})` : name;
  const faults = [...new Set(results.map(headOf))];
  return {
    id: 'clients',
    title: 'Clients',
    caption: `For each fault, the longest time without an acknowledged write. ${note}`,
    note,
    failedCell: /^(fail|stalled)/,
    heads: ['client', 'result', ...faults, 'lost', 'twice', 'applied late', 'healthy shards'],
    rows: clients.map((client) => ({
      name: `${clientLabel(client)}${client.informational ? ' (informational)' : ''}`,
      verdict: client.verdict,
      cells: [
        ...faults.map((head) => faultCell(client.faults.filter((fault) => headOf(fault) === head))),
        ...[client.lost, client.duplicates, client.appliedLate].map((count) => `${count ?? '–'}`),
        client.healthyShardsStalled === null ? '–' : client.healthyShardsStalled ? 'stalled' : 'ok',
      ],
      remark: remarkOf(client),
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

/** What decided a client's result, its fix and its most frequent error. */
function remarkOf(client: ClientResult): Remark {
  const { name, verdict, reason, advice, outageMs, redisOutageMs, topError } = client;
  const times =
    outageMs === null || redisOutageMs === null
      ? reason
      : `Redis was writable after ${formatMs(redisOutageMs)}; ${name} took ${formatMs(outageMs)}`;
  const words = topError?.message ? `: ${topError.message}` : ', no answer from the library';
  const details = [
    ...(advice === undefined ? [] : [advice]),
    ...(topError
      ? [`Most frequent error (${plural(topError.count, 'request')}): ${topError.error}${words}`]
      : []),
  ];
  return { summary: verdict === 'pass' ? times : reason, details, code: codeOf(client) };
}

/** The fix of a client that decides the verdict stands at its check. */
function codeOf({ optionsCode, fixCode, informational }: ClientResult): Remark['code'] {
  return [
    ...(optionsCode ? [{ title: 'Options', snippet: optionsCode }] : []),
    ...(fixCode && informational ? [{ title: 'Fix', snippet: fixCode }] : []),
  ];
}
