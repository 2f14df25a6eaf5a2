import { expect, test } from 'vitest';
import { takeovers } from '../../../../src/checker/availability/takeovers.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { indexEvidence } from '../../../../src/checker/index-evidence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { serverView } from '../../topology/replication-world.ts';
import { deployedMaster } from '../deployed-master.ts';
import { evidenceOf, type RunName, type StoredRun, storedRun } from './stored-run.ts';

/**
 * Goal: an external change to the set-up during the run is reported as such, and a master that is replaced
 * because the host stalled is no fault of the set-up. Method: a real run of both, and real passing ones in
 * which a key is emptied, as FLUSHALL would, while its server runs.
 */
const failing = (events: readonly RunEvent[], stored: StoredRun) =>
  evaluate({ ...evidenceOf(stored), events }).findings.filter(({ verdict }) => verdict === 'fail');

test('an unexplained failover is that of a running master, not of a returning victim', () => {
  const replaced = (name: RunName) =>
    takeovers(indexEvidence(evidenceOf(storedRun(name)))).map(({ pod, fromUs }) => [
      pod,
      Math.trunc(fromUs / 1e6),
    ]);
  expect(replaced('starved-sentinel')).toEqual([
    ['redis-2', 119],
    ['redis-1', 151],
  ]);
  expect([...replaced('cluster'), ...replaced('sentinel'), ...replaced('two-masters')]).toEqual([]);
});

test("a Deployment's new pod is the returning victim, although it has another name", () => {
  const { fault, again } = deployedMaster;
  const demoted = (view) =>
    takeovers({
      events: [
        { kind: 'view', atUs: fault.beginUs + 1, view },
        {
          kind: 'view',
          atUs: fault.beginUs + 2,
          view: { ...view, server: serverView(0, 1).server },
        },
      ],
      faults: [fault],
      topology: sentinelTopology,
      load: { fromUs: 0 },
    }).map(({ pod }) => pod);
  expect(demoted(again)).toEqual([]);
  expect(demoted({ ...again, pod: 'other', uid: 'uid-7' })).toEqual(['other']);
});

test('an unexplained failover begins when the successor takes over, even if the old master reports it first', () => {
  const stored = storedRun('cluster');
  const run = indexEvidence(evidenceOf(stored));
  const [first, other] = stored.events.flatMap((event) =>
    event.kind === 'view' && event.view.server && event.atUs > 22e6 ? [event] : [],
  );
  if (!first || !other) throw new Error('the fixture has no such views');
  const says = (of: typeof first, atUs: number, masterId: string | null): RunEvent => {
    const { server } = of.view;
    if (!server) throw new Error('it has no server');
    const role = masterId === null ? ('master' as const) : ('slave' as const);
    const nodes = server.nodes.map((node) =>
      node.flags.includes('myself')
        ? { ...node, flags: ['myself', role], masterId, slots: masterId === null ? ['0-99'] : [] }
        : node,
    );
    const replication = { ...server.replication, role };
    return { ...of, atUs, view: { ...of.view, server: { ...server, nodes, replication } } };
  };
  const events = [
    says(other, 8e6, 'x'),
    says(first, 8e6, null),
    says(other, 10e6, null), // of another shard
    says(first, 50e6, 'y'),
  ];
  expect(takeovers({ ...run, events, faults: [] })).toMatchObject([{ fromUs: 50e6, toUs: 50e6 }]);
  const own = [...events.slice(0, 3), says(first, 50e6, other.view.server?.myId ?? '')];
  expect(takeovers({ ...run, events: own, faults: [] })).toMatchObject([{ fromUs: 10e6 }]);
});

test('writes lost in a failover that a host stall caused do not decide the verdict', () => {
  const stored = storedRun('starved-sentinel');
  const { verdict, findings } = evaluate(evidenceOf(stored));
  expect(findings.filter((finding) => finding.verdict === 'fail')).toEqual([]);
  expect(verdict).toBe('inconclusive');
  expect(findings.find(({ id }) => id === 'counter-continuity')?.observed).toMatch(
    /redis-2, which the fault did not target, was replaced as master at 119.*stalled for/,
  );
});

test('the same fails without a host stall, and the other failover is named', () => {
  const stored = storedRun('starved-sentinel');
  const calm = stored.events.map((event): RunEvent => {
    if (event.kind === 'generator') return { ...event, maxLagUs: 0 };
    if (event.kind === 'looks') return { ...event, runDelay: 0 };
    return event.kind === 'host'
      ? { ...event, cpuPressure: 0, steal: 0, loopLagMs: 0, runDelay: 0 }
      : event;
  });
  const lost = failing(calm, stored).find(({ id }) => id === 'counter-continuity');
  expect(lost?.cause?.id).toBe('unplanned-failover');
  expect(lost?.evidence.join('\n')).toContain('redis-2, which the fault did not target');
});

/** The key's counter begins anew at a moment, and its ledger with it. */
function emptied({ events, operations }: StoredRun, key: string, atUs: number) {
  const slices = events.flatMap((event) =>
    event.kind === 'ledger' && event.key === key ? [event] : [],
  );
  const ids = slices.flatMap(({ entries }) => entries);
  const startOf = new Map(operations.map(({ id, startUs }) => [id, startUs]));
  const gone = ids.findIndex((id) => (startOf.get(id) ?? 0) > atUs);
  const kept = new Set(ids.slice(gone));
  const less = (operation: Operation): Operation =>
    kept.has(operation.id) && operation.value !== null
      ? { ...operation, value: operation.value - gone }
      : operation;
  const told = events.flatMap((event): RunEvent[] => {
    if (!('key' in event) || event.key !== key) return [event];
    if (event.kind === 'ledger')
      return event.offset === 0 ? [{ ...event, entries: [...kept], last: true }] : [];
    if (event.kind === 'counter-read' && event.stage === 'after')
      return [{ ...event, value: kept.size }];
    return event.kind === 'canary' && event.stage === 'after'
      ? [{ ...event, value: `${kept.size}`, expected: `${kept.size}` }]
      : [event];
  });
  return { events: told, operations: operations.map(less) };
}

test.each<[RunName, number]>([
  ['cluster', 38e6],
  ['sentinel', 54e6],
  ['standalone', 30e6],
])('%s: a key that is emptied while its server runs is blamed on another client', (name, atUs) => {
  const stored = storedRun(name);
  const { events, operations } = emptied(stored, 'hits', atUs);
  const { findings } = evaluate({ ...evidenceOf(stored), events, operations });
  const lost = findings.find(({ id }) => id === 'counter-continuity');
  expect(lost?.verdict).toBe('fail');
  expect(lost?.observed).toContain('had kept running');
  expect(lost?.cause?.id).toBe('key-overwritten');
});

test('no key was overwritten when the higher value came from another process, such as a terminating one', () => {
  const stored = storedRun('standalone');
  const { events, operations } = emptied(stored, 'hits', 30e6);
  const ofTwo = operations.map((operation) =>
    operation.startUs < 30e6 ? { ...operation, node: 'another@10.0.0.1:6379' } : operation,
  );
  const { findings } = evaluate({ ...evidenceOf(stored), events, operations: ofTwo });
  const lost = findings.find(({ id }) => id === 'counter-continuity');
  expect(lost?.verdict).toBe('fail');
  expect(lost?.observed).not.toContain('had kept running');
});

test('external increments are neither a loss nor a broken counter', () => {
  const stored = storedRun('standalone');
  const more = <T extends { readonly value: string | number | null }>(read: T, by: number): T => ({
    ...read,
    value: typeof read.value === 'string' ? `${Number(read.value) + by}` : (read.value ?? 0) + by,
  });
  const judged = (by: number) =>
    evaluate({
      ...evidenceOf(stored),
      operations: stored.operations.map((operation) =>
        operation.key === 'hits' && operation.outcome === 'ok' && operation.startUs > 30e6
          ? more(operation, by)
          : operation,
      ),
      events: stored.events.map((event): RunEvent => {
        if (!('key' in event) || event.key !== 'hits' || !('stage' in event)) return event;
        if (event.stage !== 'after') return event;
        return event.kind === 'canary'
          ? { ...more(event, by), expected: `${Number(event.expected) + by}` }
          : more(event, by);
      }),
    });
  const { verdict, findings } = judged(10);
  expect(findings.filter((finding) => finding.verdict === 'fail')).toEqual([]);
  expect(verdict).toBe('inconclusive');
  expect(findings.find(({ id }) => id === 'linearizable')?.observed).toContain(
    'something else incremented hits during the run',
  );
  expect(judged(-10).verdict).toBe('fail');
});
