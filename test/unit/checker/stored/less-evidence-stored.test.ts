import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { evidenceOf, type RunName, type StoredRun, storedRun } from './stored-run.ts';

/**
 * Goal: of real runs of every topology, what is missing never turns a pass into a failure, and a pass stays one only with
 * what proves it; a failure never becomes a pass. Method: stored runs, passed and failed, that lose some of their events and
 * of their requests: a share of a kind, a kind in a stretch of time, a key's, a worker's, an outcome's.
 */
const kinds = [
  'view',
  'looks',
  'listed',
  'probe',
  'canary',
  'counter-read',
  'ledger',
  'initial',
  'snapshot',
  'refusal',
  'fault',
  'phase',
  'endpoint',
  'clock',
  'offset',
] as const satisfies readonly EventBody['kind'][];

/** The only one to say what it says. */
const essential = (event: RunEvent): boolean =>
  event.kind === 'initial' ||
  event.kind === 'ledger' ||
  (event.kind === 'canary' && event.stage === 'after') ||
  (event.kind === 'counter-read' && event.stage === 'after') ||
  (event.kind === 'fault' && (event.stage === 'injected' || event.stage === 'landed'));

const damage = fc.record({
  of: fc.subarray([...kinds], { minLength: 0, maxLength: 3 }),
  share: fc.constantFrom(0.02, 0.2, 1),
  from: fc.double({ min: 0, max: 1, noNaN: true }),
  length: fc.constantFrom(0.05, 0.3, 1),
  requests: fc.constantFrom('none', 'some', 'key', 'worker', 'ok', 'rejected', 'stretch'),
  seed: fc.integer({ min: 1, max: 0x7fffffff }),
});
type Damage = typeof damage extends fc.Arbitrary<infer T> ? T : never;

function damaged({ events, operations }: StoredRun, what: Damage) {
  let state = what.seed;
  const roll = () => {
    state = (Math.imul(state, 48_271) >>> 0) % 0x7fffffff;
    return state / 0x7fffffff;
  };
  const endUs = events.at(-1)?.atUs ?? 0;
  const within = (us: number) => us >= what.from * endUs && us <= (what.from + what.length) * endUs;
  const key = operations[what.seed % operations.length]?.key;
  const loses: Readonly<Record<Damage['requests'], (operation: Operation) => boolean>> = {
    none: () => false,
    some: () => roll() < what.share,
    key: (operation) => operation.key === key && within(operation.startUs),
    worker: ({ worker, startUs }) => worker % 3 === what.seed % 3 && within(startUs),
    ok: ({ outcome, startUs }) => outcome === 'ok' && within(startUs),
    rejected: ({ outcome }) => outcome === 'rejected',
    stretch: ({ startUs }) => within(startUs),
  };
  const gone = events.filter(
    ({ kind, atUs }) => what.of.some((one) => one === kind) && within(atUs) && roll() < what.share,
  );
  const lost = operations.filter(loses[what.requests]);
  const without = <T>(all: readonly T[], some: readonly T[]) => {
    const set = new Set(some);
    return all.filter((one) => !set.has(one));
  };
  return { gone, lost, events: without(events, gone), operations: without(operations, lost) };
}

/** Mutation testing runs this file hundreds of times. */
const numRuns = process.env.MUTATION ? 3 : 25;

describe.each<RunName>(['sentinel', 'standalone', 'cluster', 'two-masters'])('%s', (name) => {
  const run = storedRun(name);
  const evidence = evidenceOf(run);
  // a history without acknowledgements shows an outage, whoever took them out
  const failuresOf = (findings: ReturnType<typeof evaluate>['findings']) =>
    findings.filter(
      ({ id, verdict, expectedRed }) =>
        verdict === 'fail' && !expectedRed && id !== 'outage-within-budget',
    );

  test('never fails, and passes only with all required evidence', async () => {
    expect(evaluate(evidence).verdict).toBe('pass');
    await fc.assert(
      fc.property(damage, (what) => {
        const { gone, lost, events, operations } = damaged(run, what);
        const { findings, verdict } = evaluate({ ...evidence, events, operations });
        expect(failuresOf(findings)).toEqual([]);
        if (lost.length === 0) {
          expect(['pass', 'inconclusive']).toContain(verdict);
          const outages = findings.filter(({ id }) => id === 'outage-within-budget');
          expect(outages.filter((one) => one.verdict === 'fail' && !one.expectedRed)).toEqual([]);
        }
        if (gone.some(essential) || lost.length > 0) expect(verdict).not.toBe('pass');
      }),
      { numRuns, seed: 21 },
    );
  });

  test('a history that only the generator’s count shows to be incomplete is inconclusive', () => {
    const refused = run.operations.filter(({ outcome }) => outcome === 'rejected');
    expect(refused.length).toBeGreaterThan(0);
    const operations = run.operations.filter(({ outcome }) => outcome !== 'rejected');
    expect(evaluate({ ...evidence, operations }).verdict).toBe('inconclusive');
  });

  test('for an app without a ledger, missing requests are not reported as duplicate writes', () => {
    const rest = { grown: 0, overMs: 5000 };
    const events = run.events.flatMap((event): RunEvent[] => {
      if (event.kind === 'ledger') return [];
      return event.kind === 'app' ? [{ ...event, own: false, visitors: [], rest }] : [event];
    });
    expect(evaluate({ ...evidence, events }).verdict).toBe('pass');
    const acked = run.operations.filter(({ outcome }) => outcome === 'ok');
    for (const some of [acked.slice(100, 101), acked.slice(100, 160), acked]) {
      const operations = run.operations.filter((operation) => !some.includes(operation));
      const { findings, verdict } = evaluate({ ...evidence, events, operations });
      expect(failuresOf(findings)).toEqual([]);
      expect(verdict).not.toBe('pass');
    }
  });
});

const planned =
  (change: (plan: Plan) => Plan) =>
  (run: StoredRun): StoredRun => ({
    ...run,
    report: { ...run.report, plan: change(run.report.plan) },
  });
const falsified =
  (change: (event: RunEvent) => RunEvent) =>
  (run: StoredRun): StoredRun => ({ ...run, events: run.events.map(change) });

const failingRuns: readonly (readonly [RunName, string, (run: StoredRun) => StoredRun])[] = [
  [
    'partition',
    'no loss is allowed',
    planned((plan) => ({ ...plan, assert: { ...plan.assert, loss: 'strict' } })),
  ],
  [
    'wiped-sentinel',
    'the loss of a shard is claimed',
    planned((plan) => ({ ...plan, faults: { ...plan.faults, claims: ['one-pod', 'shard'] } })),
  ],
  [
    'cluster',
    'the canaries changed',
    falsified((event) =>
      event.kind === 'canary' && event.purpose === 'canary' && event.stage === 'after'
        ? { ...event, value: 'other' }
        : event,
    ),
  ],
  [
    'standalone',
    'a write is in its ledger twice',
    falsified((event) =>
      event.kind === 'ledger' && event.key === 'hits' && event.entries.length > 100
        ? { ...event, entries: event.entries.with(100, event.entries[50] ?? '') }
        : event,
    ),
  ],
];

test.each(failingRuns)('%s, which fails because %s, never passes', async (name, _, breakRun) => {
  const run = breakRun(storedRun(name));
  const verdictOf = ({ events, operations }: Pick<StoredRun, 'events' | 'operations'>) => {
    // numbered anew: a gap in the numbers alone would keep any run from passing
    const numbered = events.map((event, index): RunEvent => ({ ...event, seq: index + 1 }));
    return evaluate({ ...evidenceOf(run), events: numbered, operations }).verdict;
  };
  expect(verdictOf(run)).toBe('fail');
  // what the failures rest on, which chance seldom takes away whole
  const whole = { share: 1, from: 0, length: 1, requests: 'none', seed: 1 } as const;
  const examples: [Damage][] = [[{ ...whole, of: ['ledger'] }], [{ ...whole, of: ['canary'] }]];
  await fc.assert(
    fc.property(damage, (what) => {
      expect(verdictOf(damaged(run, what))).not.toBe('pass');
    }),
    { numRuns: examples.length + Math.ceil(numRuns / 2), seed: 22, examples },
  );
});
