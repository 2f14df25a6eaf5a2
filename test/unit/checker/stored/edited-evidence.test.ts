import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import { checked, type StoredRun, storedRun } from './stored-run.ts';

/**
 * Goal: `check` is not fooled by evidence that contradicts itself or the model, and finds no fault in what is
 * harmless. Method: one edit each in the folder of a real passing run, judged by the code of `check`.
 */
type Of<K extends RunEvent['kind']> = Extract<RunEvent, { readonly kind: K }>;
type Loose<T> = { -readonly [K in keyof T]: T[K] extends object | null ? Loose<T[K]> : T[K] };
type Edit = (run: StoredRun) => StoredRun | undefined;

const all = <K extends RunEvent['kind']>({ events }: StoredRun, kind: K) =>
  events.filter((event): event is Of<K> => event.kind === kind) as unknown as Loose<Of<K>>[];
const last = <T>(some: readonly T[], is: (one: T) => boolean = () => true): T => {
  const found = some.findLast(is);
  if (found === undefined) throw new Error('the fixture has no such line');
  return found;
};
const hits = 'hits';
const ledger = (run: StoredRun) => all(run, 'ledger').filter(({ key }) => key === hits);
/** What the owner says of `hits` at the end, through whomever it is asked. */
const grow = (run: StoredRun, by: number) => {
  for (const read of all(run, 'counter-read')) {
    if (read.key === hits && read.stage === 'after') read.value = (read.value ?? 0) + by;
  }
  for (const read of all(run, 'canary')) {
    if (read.key !== hits || read.purpose !== 'counter') continue;
    read.value = read.expected = String(Number(read.value) + by);
  }
};
const canaries = (run: StoredRun) =>
  all(run, 'canary').filter(({ purpose, stage }) => purpose === 'canary' && stage === 'after');
const stage = (run: StoredRun, name: string) => {
  const found = all(run, 'fault').find((event) => event.stage === name);
  if (!found) throw new Error(`no ${name}`);
  return found;
};
const fooled: readonly (readonly [string, Edit, CheckId])[] = [
  [
    'an acknowledged write is gone',
    (run) => {
      ledger(run)[0]?.entries.splice(100, 1);
      grow(run, -1);
    },
    'counter-continuity',
  ],
  [
    'the last acknowledged write is gone',
    (run) => {
      last(ledger(run)).entries.pop();
      grow(run, -1);
    },
    'counter-continuity',
  ],
  [
    'one is applied twice',
    (run) => {
      const [first] = ledger(run);
      first?.entries.splice(100, 0, first.entries[50] ?? '');
      grow(run, 1);
    },
    'no-duplicates',
  ],
  [
    'the counter went back',
    (run) => {
      const one = last(run.operations, (o) => o.key === hits && o.outcome === 'ok');
      (one as Loose<typeof one>).value = (one.value ?? 0) - 50;
    },
    'counter-continuity',
  ],
  ['the final counter is less than its ledger', (run) => void grow(run, -5), 'counter-continuity'],
  [
    'a canary changed',
    (run) => {
      for (const read of canaries(run)) read.value = 'other';
    },
    'data-kept',
  ],
  [
    'a canary changed, and so did what was expected of it',
    (run) => {
      for (const read of canaries(run)) read.value = read.expected = 'other';
    },
    'data-kept',
  ],
  [
    'a canary is another one through one pod',
    (run) => {
      last(canaries(run)).value = 'other';
    },
    'one-owner',
  ],
];
/** By its own check, or so that nobody can say: never a pass. */
const contradictory: readonly (readonly [string, Edit, CheckId])[] = [
  [
    'the history ends early',
    (run) => ({ ...run, operations: run.operations.slice(0, 0.8 * run.operations.length) }),
    'load-sufficient',
  ],
  [
    'a request ended before it started',
    (run) => {
      const one = last(run.operations, ({ outcome }) => outcome === 'ok');
      (one as Loose<typeof one>).endUs = one.startUs - 1e6;
    },
    'linearizable',
  ],
  [
    'it was released before it was done',
    (run) => {
      stage(run, 'released').atUs = stage(run, 'injected').atUs - 1;
    },
    'fault-landed',
  ],
  [
    'the release ended before it began',
    (run) => {
      const [from, to] = [stage(run, 'release'), stage(run, 'released')];
      [from.atUs, to.atUs] = [to.atUs, from.atUs];
    },
    'fault-landed',
  ],
  [
    'it landed before it was begun',
    (run) => {
      stage(run, 'landed').atUs = stage(run, 'inject').atUs - 1e6;
    },
    'fault-landed',
  ],
];
const harmless: readonly (readonly [string, Edit])[] = [
  [
    'a write whose answer nobody got',
    (run) => {
      const acked = run.operations.filter((o) => o.key === hits && o.outcome === 'ok');
      Object.assign(acked[200] ?? {}, { outcome: 'indeterminate', value: null, error: 'timeout' });
    },
  ],
  [
    'a probe that timed out before the fault',
    (run) => {
      const { atUs } = stage(run, 'inject');
      const [probe] = all(run, 'probe');
      if (!probe) throw new Error('no probe');
      const failed = { ...probe, atUs: atUs - 5e6, ok: false, error: 'timeout', node: null };
      run.events.push(failed, { ...probe, atUs: atUs - 4.8e6 });
    },
  ],
  [
    'a read that timed out at the master, through one pod',
    (run) => {
      Object.assign(last(canaries(run)), { value: null, owner: null, error: 'timeout' });
    },
  ],
  [
    'an increment by another client',
    (run) => {
      last(ledger(run)).entries.push('foreign');
      grow(run, 1);
    },
  ],
];
const ofCluster: readonly (readonly [string, Edit, CheckId])[] = [
  [
    'an own address is stale',
    (run) => {
      const { view } = last(all(run, 'view'), (event) => event.view.server !== null);
      const own = view.server?.nodes.find(({ flags }) => (flags as string[]).includes('myself'));
      Object.assign(own ?? {}, { ip: '10.99.0.9' });
    },
    'ip-rewrite',
  ],
  [
    "clients are sent to an address that is nobody's",
    (run) => {
      const { view } = last(all(run, 'view'), (event) => event.view.server !== null);
      Object.assign(view.server?.slots[0]?.nodes[0] ?? {}, { ip: '10.99.0.9' });
    },
    'ip-rewrite',
  ],
  [
    'clients are sent to another live server than the master',
    (run) => {
      const { view } = last(all(run, 'view'), (event) => event.view.server !== null);
      const [one, two] = view.server?.slots ?? [];
      if (one && two) [one.nodes, two.nodes] = [two.nodes, one.nodes];
    },
    'slots-covered',
  ],
];

const verdicts = (run: StoredRun, edit: Edit, id: CheckId) => {
  const report = checked(edit(run) ?? run);
  const of = report.checks.filter((check) => check.id === id).map(({ verdict }) => verdict);
  return { verdict: report.verdict, of };
};

describe.each([
  ['sentinel', []],
  ['cluster', ofCluster],
] as const)('%s', (name, own) => {
  test('passes unedited', () => {
    expect(checked(storedRun(name)).verdict).toBe('pass');
  });
  test.each(fooled)('%s: fails', (_, edit, id) => {
    const { verdict, of } = verdicts(storedRun(name), edit, id);
    expect(of).toContain('fail');
    expect(verdict).toBe('fail');
  });
  test.each([...contradictory, ...own])('%s: no pass', (_, edit, id) => {
    const { verdict, of } = verdicts(storedRun(name), edit, id);
    expect(of.some((one) => one !== 'pass')).toBe(true);
    expect(['fail', 'inconclusive']).toContain(verdict);
  });
  test.each(harmless)('%s: does not fail', (_, edit) => {
    const run = storedRun(name);
    const report = checked(edit(run) ?? run);
    expect(report.checks.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
    expect(['pass', 'inconclusive']).toContain(report.verdict);
  });
});
