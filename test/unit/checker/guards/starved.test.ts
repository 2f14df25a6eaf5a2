import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import {
  after,
  check,
  failedChecks,
  inconclusiveChecks,
  isSelf,
  judge,
  nodes,
} from '../judging.ts';
import { type ScriptOptions, scriptRun } from '../script.ts';
import { request } from '../small-index.ts';

/**
 * Goal: whatever a stalled host explains is inconclusive and says so; the same without the
 * stall fails, and what no slowness explains fails with it.
 * Method: the scripted run with the host's samples changed in one span of it.
 */
const starve =
  (fromS: number, toS: number) =>
  (events: readonly RunEvent[]): readonly RunEvent[] =>
    events.map((event) =>
      event.kind === 'host' && event.atUs > fromS * 1e6 && event.atUs <= toS * 1e6
        ? { ...event, cpuPressure: 1, runDelay: 0.75 }
        : event,
    );
const starved = (options: ScriptOptions, fromS: number, toS: number) =>
  judge({ ...options, events: starve(fromS, toS) });
const remedy = /give the machine more CPU/;

/** A peer that calls redis-4 failed for a while after all had been healthy for long. */
const flagged = (fromMs: number, toMs: number): ScriptOptions => ({
  view: (pod, ms, server) =>
    pod === 'redis-1' && ms >= fromMs && ms < toMs
      ? nodes(server, (node) =>
          node.flags.includes('myself') || !node.id.startsWith('e')
            ? node
            : { ...node, flags: [...node.flags, 'fail'] },
        )
      : server,
});

describe('a stalled host', () => {
  test('explains an outage over the budget, and only as far as it reaches', () => {
    const late: ScriptOptions = { promotedMs: 35_000, releasedMs: 36_000, backMs: 40_000 };
    expect(check(judge(late), 'outage-within-budget').verdict).toBe('fail');
    const found = check(starved(late, 18, 40), 'outage-within-budget');
    expect(found.verdict).toBe('inconclusive');
    expect(found.observed).toMatch(remedy);
    expect(check(starved(late, 50, 90), 'outage-within-budget').verdict).toBe('fail');
  });
  test('explains a peer’s flag that comes and goes', () => {
    const relapse = flagged(60_000, 66_000);
    expect(failedChecks(judge(relapse))).toEqual(['topology-converged']);
    const found = check(starved(relapse, 59, 67), 'topology-converged');
    expect(found.verdict).toBe('inconclusive');
    expect(found.observed).toMatch(remedy);
    expect(failedChecks(starved(relapse, 20, 40))).toEqual(['topology-converged']);
  });
  test('explains that nothing was promoted in time', () => {
    const options: ScriptOptions = { promotedMs: null, releasedMs: 62_000, backMs: 66_000 };
    expect(check(judge(options), 'promotion').verdict).toBe('fail');
    expect(check(starved(options, 18, 60), 'promotion').verdict).toBe('inconclusive');
  });
  test('explains a recovery that is late', () => {
    const never: ScriptOptions = { backMs: null };
    expect(failedChecks(judge(never))).toContain('topology-converged');
    const found = starved(never, 28, 100);
    expect(failedChecks(found)).toEqual([]);
    expect(inconclusiveChecks(found)).toContain('topology-converged');
    expect(check(found, 'topology-converged').observed).toMatch(remedy);
  });
  test('does not explain an address of its own that is wrong to the end', () => {
    const stale: ScriptOptions = {
      view: (pod, ms, server) =>
        pod === 'redis-0' && ms >= after
          ? nodes(server, (node) => (isSelf(node) ? { ...node, ip: '10.0.0.1' } : node))
          : server,
    };
    expect(failedChecks(starved(stale, 28, 100))).toContain('ip-rewrite');
  });
  test('never turns a failure into a pass', () => {
    for (const broken of [
      flagged(60_000, 66_000),
      { backMs: null },
      { promotedMs: null, releasedMs: 62_000, backMs: 66_000 },
    ] satisfies ScriptOptions[]) {
      expect(starved(broken, 0, 100).verdict).not.toBe('pass');
    }
  });
});

describe('before the fault', () => {
  const run = (
    bodies: readonly [number, EventBody][],
    starving: boolean | ((second: number) => boolean),
  ) => {
    const isStarving = typeof starving === 'boolean' ? () => starving : starving;
    const { plan, topology } = scriptRun();
    const hosts = Array.from({ length: 100 }, (_, second): [number, EventBody] => [
      second,
      {
        kind: 'host',
        cpuPressure: 1,
        steal: 0,
        loopLagMs: 5,
        runDelay: isStarving(second) ? 0.7 : 0.1,
      },
    ]);
    const events = [...hosts, ...bodies].map(([s, body]) => ({ atUs: s * 1e6, ...body }));
    return evaluate({
      plan,
      topology,
      events: events.sort((a, b) => a.atUs - b.atUs),
      operations: [],
    });
  };
  const broken = (
    message: string,
    kind: 'deadline' | 'defect' = 'deadline',
  ): [number, EventBody] => [95, { kind: 'broken', message, failure: { kind, symptoms: [] } }];
  test.each([
    ['deadline', 'step 2: no pod was ready after 90 s', 'inconclusive'],
    ['defect', '--cluster create exited 1: [ERR] Node is not empty', 'fail'],
    ['defect', 'timeout-store-0 listens on 127.0.0.1 only', 'fail'],
  ] as const)('the kind decides, not the words: %s, %s', (kind, message, verdict) => {
    expect(check(run([broken(message, kind)], true), 'topology-formed').verdict).toBe(verdict);
    expect(check(run([broken(message, kind)], false), 'topology-formed').verdict).toBe('fail');
  });
  test('a stall is reported as a share of the whole start, not of one wait in it', () => {
    const waited = broken('waited 90000 ms for 6 Redis pods to be ready; last seen: 5 of 6');
    expect(check(run([waited], true), 'topology-formed').observed).toMatch(
      /last seen: 5 of 6; .* stalled for \S+ of the \S+ since the set-up was deployed; give/,
    );
  });
  test('the wait that was given up counts by itself', () => {
    const phase: [number, EventBody] = [70, { kind: 'phase', name: 'settle', edge: 'begin' }];
    const waited = broken(
      'waited 25.0s for every replica in sync; last seen: redis-0 is not ready',
    );
    const found = (fromS: number) =>
      check(
        run([phase, waited], (second) => second >= fromS),
        'topology-formed',
      );
    expect(found(75).observed).toMatch(/ stalled for \S+ of the 25.0s before it was given up; /);
    expect(found(90).verdict).toBe('fail');
  });
  test.each([
    [0, 'Completed', 'inconclusive'],
    [137, 'Error', 'inconclusive'],
    [143, 'Error', 'inconclusive'],
    [137, 'OOMKilled', 'fail'],
    [1, 'Error', 'fail'],
  ])('a container that ends with %i, %s', (exitCode, reason, verdict) => {
    const [pod] = scriptRun().events.flatMap((event) => (event.kind === 'pod' ? [event.pod] : []));
    if (!pod) throw new Error('no pod');
    const containers = pod.containers.map((container) => ({
      ...container,
      ready: false,
      restarts: 3,
      lastExit: { reason, exitCode },
    }));
    const crashing: [number, EventBody] = [
      50,
      { kind: 'pod', part: 'redis', pod: { ...pod, ready: false, containers } },
    ];
    const message = broken(
      `pod redis-0: redis crashed: ${reason}, exit code ${exitCode}, 3 restarts`,
      'defect',
    );
    const found = (starving: boolean) =>
      check(run([crashing, message], starving), 'topology-formed').verdict;
    expect(found(true)).toBe(verdict);
    expect(found(false)).toBe('fail');
  });
});

describe('a run of the shipped manifests on kind, two cores beside other programs', () => {
  const text = readFileSync(join(import.meta.dirname, 'kind-on-two-cores.json'), 'utf8');
  const told = JSON.parse(text) as {
    readonly hosts: readonly [atMs: number, cpuPressure: number, steal: number, lagMs: number][];
    readonly generators: readonly [atMs: number, maxLagUs: number][];
    readonly acknowledgedMs: Readonly<Record<string, readonly number[]>>;
    readonly phases: readonly (EventBody & { atUs: number })[];
    readonly faults: readonly (EventBody & { atUs: number })[];
  };
  const outage = (runDelay?: number) => {
    const { plan, topology } = scriptRun();
    const events: RunEvent[] = [
      ...told.phases,
      ...told.faults,
      ...told.hosts.map(([atMs, cpuPressure, steal, loopLagMs]): RunEvent => {
        const host = { kind: 'host', cpuPressure, steal } as const;
        return runDelay === undefined
          ? { atUs: atMs * 1000, ...host, loopLagMs }
          : { atUs: atMs * 1000, ...host, loopLagMs: 0, runDelay };
      }),
      ...told.generators.map(([atMs, maxLagUs]): RunEvent => {
        const generator = { kind: 'generator', scheduled: 200, started: 200, inFlight: 9 } as const;
        return { atUs: atMs * 1000, ...generator, maxLagUs: runDelay === undefined ? maxLagUs : 0 };
      }),
    ];
    const operations = Object.entries(told.acknowledgedMs).flatMap(([key, times]) =>
      times.map((ms, index) =>
        request({ id: `${key}${index}`, key, startUs: ms * 1000 - 1, endUs: ms * 1000 }),
      ),
    );
    const evaluation = evaluate({ plan, topology, events, operations });
    return check(evaluation, 'outage-within-budget');
  };
  test('40 s without writes to some keys is inconclusive under a CPU pressure of 0.9 or more', () => {
    const found = outage();
    expect(found.verdict).toBe('inconclusive');
    expect(found.observed).toMatch(/^longest: 40\.7s of /);
    expect(found.observed).toMatch(remedy);
  });
  test('the same fails when our own processes hardly waited for a CPU and were not late', () => {
    expect(outage(0.1).verdict).toBe('fail');
  });
});

describe('a load that did not get far enough', () => {
  const ended = (keep: number, change: Partial<Operation> = {}, options: ScriptOptions = {}) => {
    const { plan, topology, events, operations } = scriptRun(options);
    return evaluate({
      plan,
      topology,
      events: events.filter(({ atUs }) => atUs < 19e6),
      operations: operations
        .filter(({ startUs }) => startUs < 19e6)
        .slice(0, keep)
        .map((operation) => ({ ...operation, ...change })),
    });
  };
  test('ends the run as inconclusive, names what was missing, and injects no fault', () => {
    const evaluation = ended(40);
    expect(evaluation.verdict).toBe('inconclusive');
    expect(check(evaluation, 'load-sufficient').observed).toBe(
      'before the fault only 10 requests for hits were acknowledged, 40 are needed; nothing was broken',
    );
  });
  test('gives too little load as its first reason', () => {
    expect(ended(40).reasons[0]).toMatch(/^load-sufficient .*only 10 requests/);
  });
  test('says what came instead of acknowledgements', () => {
    const refused = ended(400, { outcome: 'rejected', value: null, error: 'no-slot-owner' });
    expect(check(refused, 'load-sufficient').observed).toMatch(
      /only 0 requests for hits were acknowledged.*; answers before the fault: no-slot-owner \d+$/,
    );
  });
  test('names a host stall only when no server answered in time', () => {
    const busy: ScriptOptions = { events: starve(0, 19) };
    const observed = (error: string, options?: ScriptOptions) => {
      const late = { outcome: 'indeterminate', value: null, error } as const;
      return check(ended(400, late, options), 'load-sufficient').observed;
    };
    expect(observed('connect-timeout', busy)).toMatch(remedy);
    expect(observed('connect-timeout', busy)).toMatch(/answers before the fault: connect-timeout/);
    expect(observed('connect-timeout')).not.toMatch(remedy);
    expect(observed('NOAUTH', busy)).not.toMatch(remedy);
  });
  test('is no reason where it had gone far enough', () => {
    expect(ended(400).findings.map(({ id }) => id)).not.toContain('load-sufficient');
  });
});
