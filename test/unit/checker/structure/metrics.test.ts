import { describe, expect, test } from 'vitest';
import { worldAt } from '../../../../src/checker/run-index.ts';
import { metricsFinding, missingMetrics } from '../../../../src/checker/structure/metrics.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import { podOf, worldOf } from '../../topology/replication-world.ts';
import { check, failedChecks, judge } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, containerOf, podAt } from './bare-index.ts';

/**
 * Goal: what Prometheus is told is judged by what the servers say, and where nobody exports nothing is judged.
 * Method: a healthy run in which an exporter beside each server is asked whenever a snapshot is taken.
 */
type Said = Extract<EventBody, { kind: 'metrics' }>;

/** `lagMs`: by how much the host is late all the time. */
const asked = (
  change: (said: Said) => Partial<Said> | null,
  lagMs = 0,
  options: ScriptOptions = {},
) =>
  judge({
    ...options,
    events: (events) => {
      const told = [...events].sort((a, b) => a.atUs - b.atUs);
      return events.flatMap((event): readonly RunEvent[] => {
        if (event.kind === 'host' && lagMs > 0) return [{ ...event, loopLagMs: lagMs }];
        if (event.kind !== 'snapshot') return [event];
        const { atUs, pod, uid, faultId, stage } = event;
        const { views } = worldAt(told, atUs);
        const role = views.get(uid)?.server?.replication.role ?? null;
        const own = { pod, uid, faultId, stage, container: 'exporter', asked: 1, up: true, role };
        const said: Said = { kind: 'metrics', ...own, server: { role }, error: null };
        const changed = change(said);
        return [event, ...(changed === null ? [] : [{ atUs, ...said, ...changed }])];
      });
    },
  });
const afterwards = (pod: string, change: Partial<Said> | null, lagMs = 0) =>
  asked((said) => (said.stage === 'after' && said.pod === pod ? change : {}), lagMs);
const metrics = (evaluation: ReturnType<typeof judge>) => check(evaluation, 'metrics');

describe('metrics', () => {
  test('pass when every exporter agrees with its server, and show the values', () => {
    const { verdict, evidence } = metrics(asked(() => ({})));
    expect(verdict).toBe('pass');
    expect(evidence).toContain('redis-3: redis_up 1, role master; the server says master');
  });
  test.each([
    [{ up: false, role: null }, 'reports redis_up 0', 'exporter-cannot-connect'],
    [
      { role: 'slave' },
      'reports a slave, but the server says master',
      'exporter-reports-other-server',
    ],
    [{ up: null, role: null, error: 'ECONNREFUSED' }, 'gives no answer', 'exporter-down'],
  ])('fail after a fault where one says %o', (change, observed, cause) => {
    const evaluation = afterwards('redis-3', change);
    expect(failedChecks(evaluation)).toEqual(['metrics']);
    expect(metrics(evaluation).observed).toContain(observed);
    expect(metrics(evaluation).faultId).toBe('f1');
    expect(metrics(evaluation).cause?.id).toBe(cause);
  });
  test('fail without blaming the fault where an exporter was as wrong before it', () => {
    const evaluation = asked(({ pod }) => (pod === 'redis-4' ? { up: false, role: null } : {}));
    expect(evaluation.verdict).toBe('fail');
    expect(metrics(evaluation).observed).toContain('as it did before any fault');
    expect(metrics(evaluation).faultId).toBeUndefined();
    expect(metrics(evaluation).cause?.id).toBe('exporter-cannot-connect');
  });
  test.each([
    [{}, 'fail'],
    [{ server: undefined }, 'pass'],
  ])(
    'that were wrong before an unclaimed fault are excused only in old reports: %o',
    (old, verdict) => {
      const wrong = ({ pod }: Said) => (pod === 'redis-4' ? { up: false, role: null, ...old } : {});
      expect(
        asked(wrong, 0, { plan: (plan) => ({ ...plan, faults: { ...plan.faults, claims: [] } }) })
          .verdict,
      ).toBe(verdict);
    },
  );
  test('blame the fault for a new defect beside an old one', () => {
    const evaluation = asked(({ pod, stage }) =>
      pod === 'redis-1' || (pod === 'redis-4' && stage === 'after')
        ? { up: false, role: null }
        : {},
    );
    expect(metrics(evaluation).observed).toContain('redis-4');
    expect(metrics(evaluation).faultId).toBe('f1');
  });
  test('are listed as not judged where the stand-in refuses an input', () => {
    const refusal = { up: null, role: null, error: 'no redis_up', refusal: 'a password file' };
    for (const evaluation of [asked(() => refusal), afterwards('redis-3', refusal)]) {
      expect(evaluation.verdict).toBe('pass');
      expect(evaluation.notJudged).toMatchObject([
        { type: 'stand-in-input', reason: expect.stringContaining('a password file') },
      ]);
    }
  });
  test('ignore what the exporter reported before the fault', () => {
    const early = asked(({ stage }) => (stage === 'before' ? { up: false, role: null } : {}));
    expect(metrics(early).verdict).toBe('pass');
  });
  test('are inconclusive where one was not asked afterwards, or was too slow to answer', () => {
    expect(metrics(afterwards('redis-4', null)).observed).toBe(
      'no observation of what the exporter of redis-4 says after the fault',
    );
    const slow = afterwards('redis-4', { up: null, role: null, error: 'timeout' });
    expect(metrics(slow).verdict).toBe('inconclusive');
  });
  test('are inconclusive where one says down on a stalled host, unless it goes on saying so', () => {
    const busy = (change: Partial<Said>) => metrics(afterwards('redis-3', change, 900)).verdict;
    expect(busy({ up: false, role: null, asked: 4 })).toBe('inconclusive');
    expect(busy({ up: false, role: null, asked: 5 })).toBe('fail');
    expect(busy({ role: 'slave' })).toBe('fail');
  });
  test.each([
    [true, 'inconclusive'],
    [false, undefined],
  ])('where the pods keep their silent exporter (%s) are %s', (isKept, verdict) => {
    const { findings } = judge({
      events: (events) => {
        const firsts = Map.groupBy(
          events.filter(({ kind }) => kind === 'pod'),
          ({ pod }) => pod.name,
        );
        return events.flatMap((event) => {
          if (event.kind !== 'pod') return [event];
          const { pod, atUs } = event;
          const containers = [...pod.containers, { ...pod.containers[0], name: 'exporter' }];
          const exporting = { ...event, pod: { ...pod, containers } };
          if (firsts.get(pod.name)[0] !== event) return [isKept ? exporting : event];
          const said = {
            kind: 'metrics',
            atUs,
            pod: pod.name,
            uid: pod.uid,
            container: 'exporter',
          };
          const before = { ...said, stage: 'before', asked: 1, up: true, role: null, error: null };
          return [exporting, before, isKept ? exporting : event];
        });
      },
    });
    expect(findings.find(({ id }) => id === 'metrics')?.verdict).toBe(verdict);
  });
  test('are not judged without an exporter, or when it exports no Redis metrics', () => {
    const ids = (evaluation: ReturnType<typeof judge>) => evaluation.findings.map(({ id }) => id);
    expect(ids(judge())).not.toContain('metrics');
    const others = asked(() => ({ up: null, role: null, error: 'no redis_up' }));
    expect(ids(others)).not.toContain('metrics');
    expect(others.verdict).toBe('pass');
  });
});

describe('the only exporter, beside the master,', () => {
  const scrape = (change = {}) => ({
    kind: 'metrics',
    atUs: 0,
    faultId: 'f1',
    stage: 'after',
    pod: 'redis-0',
    uid: 'uid-0',
    container: 'exporter',
    up: true,
    role: 'master',
    ...change,
  });
  const recreated = [podAt(1, 0, containerOf({ name: 'exporter' })), podAt(2, 0)];
  test.each([
    ['need not report a role', [scrape({ role: null })], {}, 'pass', 0],
    ['must be asked after this fault', [scrape({ faultId: 'f2' })], {}, 'inconclusive', 1],
    ['must be that of the present pod', [scrape({ uid: 'old' })], {}, 'inconclusive', 1],
    [
      'counts while its pod lists no container',
      [scrape({ up: false }), ...recreated],
      {},
      'fail',
      0,
    ],
    [
      'is not missed without an injection',
      [scrape({ stage: 'before' })],
      { injectedUs: null },
      'inconclusive',
      0,
    ],
  ])('%s', (_, events, change, verdict, missing) => {
    const run = bareIndex(events, { faults: [indexedFault({ after: worldOf(), ...change })] });
    expect([metricsFinding(run)?.verdict, missingMetrics(run).length]).toEqual([verdict, missing]);
  });

  test.each([
    ['redis', 0],
    ['exporter', 1],
  ])(
    'that an upgrade adds is missed before it in a pod with the container %s: %d',
    (name, missing) => {
      const after = worldOf(0, { pods: [podOf(0, { containers: [containerOf({ name })] })] });
      const run = bareIndex([scrape({ faultId: 'f2', uid: 'new' })], {
        faults: [indexedFault({ after })],
      });
      expect(missingMetrics(run)).toHaveLength(missing);
    },
  );
});
