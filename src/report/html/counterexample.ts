import type { JoinedEvidence } from '../../checker/evaluate.ts';
import { type History, type OpIndex, outcomeCodes } from '../../checker/history.ts';
import { html, type Markup, nothing } from './markup.ts';

/** The few requests that show a counter's contradiction. */
interface Counterexample {
  readonly key: string;
  readonly says: string;
  /** Sorted by start. */
  readonly requests: readonly OpIndex[];
  readonly wrong: ReadonlySet<OpIndex>;
}

/** How many requests of the same key are shown before and after a wrong one. */
const neighbours = 3;
const maxKeys = 3;

/** One for each of the first keys whose numbers or ledger contain a contradiction. */
export function counterexamples(
  accounts: JoinedEvidence['accounts'],
  history: History,
): readonly Counterexample[] {
  return accounts
    .flatMap((account) => {
      const { says, wrong } = contradictionOf(account, history);
      if (wrong.length === 0) return [];
      const { key, members } = account;
      const places = wrong.map((index) => members.indexOf(index));
      const near = places.flatMap((place) => [
        ...members.slice(Math.max(0, place - neighbours), place + neighbours + 1),
      ]);
      const requests = [...new Set(near)].sort((a, b) => a - b);
      return [{ key, says, requests, wrong: new Set(wrong) }];
    })
    .slice(0, maxKeys);
}

function contradictionOf(
  { lost, duplicate, phantom, stale }: JoinedEvidence['accounts'][number],
  history: History,
) {
  const value = (index: OpIndex) => history.value[index] ?? 0;
  const [back] = stale.deepest(1, () => false);
  if (back) {
    const { earlier, operation } = back;
    const says = `The counter said ${value(earlier)}, and a request that began after that got ${value(operation)}.`;
    return { says, wrong: [earlier, operation] };
  }
  const [once] = duplicate;
  if (once !== undefined) return { says: 'One request was applied twice.', wrong: [once] };
  const [rejected] = phantom;
  if (rejected !== undefined) {
    return { says: 'One request was rejected but applied.', wrong: [rejected] };
  }
  const [gone] = lost;
  return gone === undefined
    ? { says: '', wrong: [] }
    : {
        says: `One request got ${value(gone)}, but that write is missing from the final state.`,
        wrong: [gone],
      };
}

/** `left` is the room for the names. On a phone they stand above their bars instead. */
const layouts = {
  desktop: { width: 1100, left: 240, rowHeight: 20 },
  phone: { width: 360, left: 0, rowHeight: 36 },
} as const;
/** Room for the answers. */
const right = 130;

/**
 * Draws each request as a bar from its start to its end, one below the other. Requests that overlap
 * may have happened in any order.
 */
export function drawCounterexamples(
  examples: readonly Counterexample[],
  history: History,
  podOf: (node: string | null) => string,
): Markup {
  const [first = nothing, ...others] = examples.map(
    (example) => html`<figure aria-label="Requests of ${example.key}">
<figcaption>${example.says} Each bar is one request on ${example.key}: its id, who answered, what it got.</figcaption><div class="desktop">${drawing(example, history, podOf, 'desktop')}</div><div class="phone">${drawing(example, history, podOf, 'phone')}</div></figure>`,
  );
  return others.length === 0
    ? first
    : html`${first}<details><summary>The same for other keys</summary>${others}</details>`;
}

function drawing(
  { requests, wrong }: Counterexample,
  history: History,
  podOf: (node: string | null) => string,
  screen: keyof typeof layouts,
): Markup {
  const { width, left, rowHeight } = layouts[screen];
  const { startUs, endUs, outcome, value, node, nodes, error, errors, ids } = history;
  const fromUs = Math.min(...requests.map((index) => startUs[index] ?? 0));
  const toUs = Math.max(...requests.map((index) => endUs[index] ?? 0), fromUs + 1);
  const x = (us: number) =>
    Math.round(left + ((us - fromUs) / (toUs - fromUs)) * (width - left - right));
  const bars = requests.map((index, row) => {
    const begin = x(startUs[index] ?? 0);
    const end = Math.max(begin + 3, x(endUs[index] ?? 0));
    const ok = outcome[index] === outcomeCodes.ok;
    const said = ok ? `got ${value[index]}` : (errors[error[index] ?? 0] ?? 'no answer');
    const kind = wrong.has(index) ? 'wrong' : ok ? 'good' : 'none';
    const by = ok ? `, ${podOf(nodes[node[index] ?? 0] ?? null)}` : '';
    const y = row * rowHeight;
    return html`<g class="${kind}"><text x="0" y="${y + 14}">${ids.idOf(index)}${by}</text><rect x="${begin}" y="${y + rowHeight - 16}" width="${end - begin}" height="12" rx="2"/><text x="${end + 6}" y="${y + rowHeight - 6}">${said.slice(0, 18)}</text></g>`;
  });
  const height = requests.length * rowHeight;
  const seconds = (us: number) => `${(us / 1e6).toFixed(3)} s`;
  return html`<svg class="requests" viewBox="0 0 ${width} ${height + 20}" role="img" aria-label="${requests.length} requests over time">${bars}<text x="${left}" y="${height + 14}">${seconds(fromUs)}</text><text x="${width - right}" y="${height + 14}" text-anchor="end">${seconds(toUs)}</text></svg>`;
}
