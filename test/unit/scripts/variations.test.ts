import { expect, test } from 'vitest';
import type { Report } from '../../../src/model/report.ts';
import type { StoredReport } from '../../support/run-tool.ts';
import { bases } from '../../support/variations/bases.ts';
import { changes } from '../../support/variations/changes.ts';
import {
  balancedSeeds,
  designOf,
  drawBroken,
  drawVariation,
  healthySeeds,
  shrink,
} from '../../support/variations/draw.ts';
import { brokenBases } from '../../support/variations/flaws.ts';
import { flagsOf } from '../../support/variations/folder.ts';
import { judgeCause, judgeFigures, judgeVerdict } from '../../support/variations/oracles.ts';
import type { Ack } from '../../support/variations/witness.ts';

const drawn = Array.from({ length: 200 }, (_, at) => drawVariation(at + 1));

test('the seeds of the quick tier draw every base and every change', () => {
  expect(new Set(drawn.map(({ base }) => base))).toEqual(new Set(bases));
  const names = drawn.flatMap((one) => one.changes.map(({ name }) => name));
  expect(new Set(names)).toEqual(new Set(Object.keys(changes)));
});

test('balanced seeds draw as many broken set-ups as healthy ones', () => {
  const groups = Map.groupBy(
    balancedSeeds(500, 20).map((seed) => drawVariation(seed)),
    ({ base }) => `${'failingCheck' in base} ${/^(sentinel|cluster)/.test(base.name)}`,
  );
  expect([...groups.values()].map(({ length }) => length)).toEqual([5, 5, 5, 5]);
});

test('--crash draws healthy set-ups, and no flag that would leave the crash out', () => {
  const crashes = healthySeeds(1, 25).map((seed) => drawVariation(seed, { crash: true }));
  expect(crashes).toHaveLength(25);
  for (const variation of crashes) {
    expect(variation.base.failingCheck).toBeUndefined();
    const flags = flagsOf(designOf(variation), '.');
    expect(flags.filter((flag) => /^--(crash|fault|failovers)$/.test(flag))).toEqual(['--crash']);
  }
});

test('a disagreement shrinks to its change within eight runs', async () => {
  const variation = drawVariation(3);
  expect(variation.changes.length).toBeGreaterThan(8);
  for (const cause of variation.changes) {
    let runs = 0;
    const smallest = await shrink(variation, async (smaller) => {
      runs++;
      return smaller.changes.includes(cause);
    });
    expect(smallest.changes).toEqual([cause]);
    expect(runs).toBeLessThanOrEqual(8);
  }
});

test.each([
  [undefined, 'pass', {}, 'agrees'],
  [undefined, 'fail', {}, 'wrong-verdict'],
  [undefined, 'inconclusive', {}, 'no-verdict'],
  ['data-kept', 'fail', {}, 'agrees'],
  ['data-kept', 'pass', {}, 'wrong-verdict'],
  ['data-kept', 'fail', { id: 'promotion' }, 'wrong-verdict'],
  ['data-kept', 'fail', { cause: undefined }, 'wrong-verdict'],
] as const)('failing check %s, verdict %s with %o: %s', (failingCheck, verdict, check, outcome) => {
  const base = { name: '', weight: 1, design: {}, ...(failingCheck && { failingCheck }) };
  const checks = [{ id: 'data-kept', verdict, cause: { id: 'any' }, ...check }];
  expect(judgeVerdict(base, { verdict, checks, reasons: [] } as unknown as Report).outcome).toBe(
    outcome,
  );
});

test('sixty seeds draw every broken base, each with its causes', () => {
  const names = Array.from({ length: 60 }, (_, at) => drawBroken(900 + at).base.name);
  expect(new Set(names).size).toBe(brokenBases.length);
  expect(brokenBases.filter(({ causes }) => !causes?.length)).toEqual([]);
});

test.each([
  [['root', 'effect'], 'exact', true],
  [['root?'], 'exact', false],
  [['effect', 'root'], 'general', true],
  [[''], 'general', false],
  [['root', 'other'], 'wrong', true],
  [['root', 'other?'], 'wrong', false],
  [[], 'no-failure', false],
])('the causes %j are %s, and shown: %s', (ids, outcome, isShown) => {
  const checks = ids.map((id) => ({
    verdict: 'fail',
    ...(id && {
      cause: { id: id.replace('?', ''), confidence: id.endsWith('?') ? 'guess' : 'shown' },
    }),
  }));
  expect(judgeCause({ causes: ['root'], consequences: ['effect'] }, { checks })).toEqual({
    outcome,
    isShown,
  });
});

/** Five seconds of writes, one a second. */
function writes(fromMs: number, firstLength: number): Ack[] {
  return [0, 1, 2, 3, 4].map((at) => ({
    key: 'k',
    length: firstLength + at,
    epochMs: fromMs + at * 1000,
  }));
}
const intact = [...writes(0, 1), ...writes(15_000, 6)];
const rolledBack = [...writes(0, 1), ...writes(15_000, 3)];

test.each([
  ['the same outage', 10_000, 'None', intact, 'agrees'],
  ['a shorter outage', 2000, 'None', intact, 'wrong-figure'],
  ['a longer outage', 15_000, 'None', intact, 'wrong-figure'],
  ['an end that the witness never saw', 1000, 'None', writes(0, 1), 'wrong-figure'],
  ["a route's same outage", 10_000, 'None', intact, 'agrees', { outage: { ms: 11_500 } }],
  ["a route's shorter outage", 10_000, 'None', intact, 'wrong-figure', { outage: { ms: 0 } }],
  ['a route without a figure', 10_000, 'None', intact, 'wrong-figure', {}],
  ['the loss', 10_000, '120', rolledBack, 'agrees'],
  ['no word of the loss', 10_000, 'None', rolledBack, 'wrong-figure'],
  ['a witness that came late', 10_000, 'None', writes(15_000, 1), 'unwitnessed'],
])('judges a report with %s', (_name, longestOutageMs, rpo, acks, outcome, route = null) => {
  const stored = {
    report: {
      run: { startedAt: new Date(0).toISOString() },
      faults: [{ timeline: { injectedMs: 4500 } }],
      operations: { longestOutageMs },
      routes: route ? [{ before: 'writes', after: 'writes', ...route }] : [],
    },
    events: [{ kind: 'phase', name: 'drain', atUs: 20e6 }],
    file: () => `- **Acknowledged writes lost (RPO)** ${rpo}`,
  } as unknown as StoredReport;
  expect(judgeFigures(stored, 'held-delete', acks).outcome).toBe(outcome);
});
