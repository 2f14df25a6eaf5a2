import type { JoinedEvidence } from '../../checker/evaluate.ts';
import { type History, type OpIndex, outcomeCodes } from '../../checker/history.ts';
import type { RunEvent } from '../../model/event.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { counterexamples, drawCounterexamples } from './counterexample.ts';
import { html, type Markup, nothing } from './markup.ts';
import { foldedSection } from './section.ts';
import { table } from './table.ts';

/** The most rows in all tables together; the rest is only counted. */
const maxRows = 1000;
const most = 200;

const kinds = ['lost', 'duplicate', 'phantom'] as const;

const meanings: Readonly<Record<(typeof kinds)[number], string>> = {
  lost: 'acknowledged, and missing in the end',
  duplicate: 'applied twice',
  phantom: 'rejected but applied',
};

/** The checks that fail when requests show a contradiction. */
const counterChecks: readonly Finding['id'][] = [
  'counter-continuity',
  'no-duplicates',
  'linearizable',
];

/**
 * First the contradictions, each drawn with a few requests; then every request that was lost,
 * applied although rejected, or applied twice, with its time and server. If no check failed, the
 * losses are those that the fault may rightly cause.
 */
export function anomalousRequests(
  accounts: JoinedEvidence['accounts'],
  history: History,
  events: readonly RunEvent[],
  findings: readonly Finding[],
): Markup {
  const violated = findings.some(
    ({ id, verdict }) => counterChecks.includes(id) && verdict !== 'pass',
  );
  const hasJobs = findings.some(({ id }) => id === 'jobs-processed');
  const podOf = podNames(events);
  const drawn = violated
    ? drawCounterexamples(counterexamples(accounts, history), history, podOf)
    : nothing;
  const found = accounts.flatMap((account) =>
    kinds.flatMap((kind) =>
      account[kind].length === 0
        ? []
        : [{ key: account.key, meaning: meanings[kind], requests: account[kind] }],
    ),
  );
  const rows = Math.min(most, Math.floor(maxRows / Math.max(1, found.length)));
  const groups = found.map((one) => group(one, rows, history, podOf));
  if (groups.length === 0 && drawn === nothing) return nothing;
  const ofCounters = violated ? 'Consistency violations' : 'Requests lost in the fault’s window';
  const title = hasJobs ? 'Jobs that were lost or added twice' : ofCounters;
  return foldedSection('requests', title, html`${drawn}${groups}`, violated ? 'open' : 'folded');
}

interface AnomalyGroup {
  readonly key: string;
  readonly meaning: string;
  readonly requests: readonly OpIndex[];
}

function group(
  { key, meaning, requests: found }: AnomalyGroup,
  most: number,
  history: History,
  podOf: (node: string | null) => string,
): Markup {
  const rows = found.slice(0, most).map((index) => {
    const { id, from, to, answer, node } = describeRequest(history, index);
    return html`<tr><td>${id}</td><td>${from}</td><td>${to}</td><td>${answer}</td><td>${podOf(node)}</td></tr>`;
  });
  const more =
    found.length > most
      ? html`<p>${found.length - most} more are in the history file: those whose id no ledger line has.</p>`
      : nothing;
  const first = describeRequest(history, found[0] ?? 0);
  const last = describeRequest(history, found.at(-1) ?? 0);
  const span = found.length === 1 ? `at ${first.from} s` : `from ${first.from} s to ${last.to} s`;
  return html`<details><summary><b>${found.length}</b> of ${key} ${meaning}, ${span}</summary>${table(
    null,
    ['request', 'sent, s', 'answered, s', 'answer', 'answered by'],
    rows,
  )}${more}</details>`;
}

function describeRequest(history: History, index: OpIndex) {
  const { startUs, endUs, outcome, value, node, nodes, error, errors, ids } = history;
  const seconds = (us: number | undefined) => ((us ?? 0) / 1e6).toFixed(3);
  const ok = outcome[index] === outcomeCodes.ok;
  const acknowledged = Number.isNaN(value[index]) ? 'acknowledged' : `got ${value[index]}`;
  return {
    id: ids.idOf(index),
    from: seconds(startUs[index]),
    to: seconds(endUs[index]),
    answer: ok ? acknowledged : (errors[error[index] ?? 0] ?? 'no answer'),
    node: nodes[node[index] ?? 0] ?? null,
  };
}

/**
 * Finds the pod for `NODE_ID@ADDRESS`: the one with this id or, if servers keep no id, with this
 * address.
 */
function podNames(events: readonly RunEvent[]): (node: string | null) => string {
  const names = new Map<string, string>();
  for (const event of events) {
    if (event.kind !== 'view') continue;
    const { pod, address, server } = event.view;
    names.set(address, pod);
    if (server?.myId) names.set(server.myId, pod);
  }
  return (node) => {
    if (node === null) return 'not reported';
    const [id = '', address = ''] = node.split('@');
    return names.get(id) ?? names.get(address) ?? node;
  };
}
