import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import type { Violation } from '../../../../src/model/verdict/violation.ts';
import { podState, type ViewChange, viewEvent } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, runIndexOf } from '../small-index.ts';
import { knownBadRun, storedRun } from '../stored/stored-run.ts';
import { formedFinding } from '../verdict/weighed-checks.ts';

/** Six pods, ready at 1 s, formed at 3 s; the fault begins at 20 s unless there is none. */
const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const six = [0, 1, 2, 3, 4, 5];
const pod = (ms: number, index: number, change: Partial<PodState> = {}): RunEvent =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), ...change } });
const view = (ms: number, index: number, change?: ViewChange): RunEvent =>
  at(ms, viewEvent(index, ms, now, change));
const formed = (ms: number, ok = true): RunEvent =>
  at(ms, {
    kind: 'formed',
    ok,
    by: 'tool',
    detail: ok ? 'in 2 s' : 'create hangs',
    ...(!ok && { failure: { kind: 'defect', symptoms: [{ kind: 'unformed' }] } }),
  });
const injection = (ms: number): RunEvent =>
  at(ms, {
    kind: 'fault',
    faultId: 'f1',
    name: 'master-delete',
    hold: 'none',
    stage: 'inject',
    targets: [],
    predicted: null,
    detail: '',
  });
const set = [...six.flatMap((index) => [pod(1000, index), view(3000, index)]), formed(3000)];
const down: ViewChange = (_pod, _ms, server) => ({
  ...server,
  replication: { ...server.replication, masterLink: 'down' },
});
const wrongState: ViewChange = (_pod, _ms, server) => ({ ...server, clusterState: 'fail' });

const judged = (events: readonly RunEvent[], name: FaultName = 'master-delete') =>
  formedFinding(runIndexOf(events, [], (p) => ({ ...p, faults: { ...p.faults, name } })));
const beforeFault = (...more: RunEvent[]) =>
  judged([...set, ...more, injection(20_000)].sort((a, b) => a.atUs - b.atUs));

describe('topology-formed', () => {
  test('steady for ten seconds', () => {
    expect(beforeFault()).toMatchObject({
      verdict: 'pass',
      observed: '6 nodes, 3 masters, ready for 19.0s; formed by this tool',
    });
    expect(beforeFault(pod(10_000, 0, { ready: false }), pod(10_000, 0))?.verdict).toBe('pass');
    const late = beforeFault(pod(10_000, 0, { ready: false }), pod(10_001, 0));
    expect(late).toMatchObject({
      verdict: 'inconclusive',
      observed: 'all pods had been ready for only 10.0s',
      evidence: [],
    });
  });
  test('lists who formed it and each pod’s role', () => {
    const restarted = podState(4, ipOf(0)).containers.map((c) => ({ ...c, restarts: 2 }));
    const finding = beforeFault(
      formed(2000, true),
      pod(5000, 4, { containers: [...restarted, ...restarted] }),
      pod(5000, 5, { containers: [] }),
    );
    expect(finding?.evidence.slice(0, 2)).toEqual([
      'formed by tool at 3.000 s: in 2 s',
      'redis-0: master of 0-5460, ready since 1.000 s, 0 restarts',
    ]);
    expect(finding?.evidence.slice(5)).toEqual([
      'redis-4: slave, ready since 5.000 s, 4 restarts',
      'redis-5: slave, ready since 5.000 s, 0 restarts',
    ]);
    expect(judged([...set.slice(0, -1), injection(20_000)])?.evidence[0]).toContain(
      'redis-0: master',
    );
    expect(beforeFault(formed(20_001))?.evidence[0]).toContain('at 3.000 s');
    expect(beforeFault(formed(20_000))?.evidence[0]).toContain('at 20.000 s');
  });
  test('reports violations and an OOM kill as symptoms', () => {
    const [first] = podState(0, ipOf(0)).containers;
    if (!first) throw new Error('a pod has a container');
    const ended = { ...first, ready: false, state: 'terminated' as const, reason: 'OOMKilled' };
    const memory = beforeFault(pod(12_000, 0, { ready: false, containers: [ended] }));
    expect(memory?.symptoms).toEqual([
      { kind: 'pod-not-ready', pod: 'redis-0', phase: 'Running', reason: 'OOMKilled' },
      { kind: 'crash-loop', how: 'memory' },
    ]);
    const looping = { ...ended, reason: 'CrashLoopBackOff', restarts: 3 };
    const crash = beforeFault(pod(12_000, 0, { ready: false, containers: [looping] }));
    expect(crash?.symptoms).toEqual([{ kind: 'crash-loop', how: 'failed' }]);
    const link = beforeFault(view(12_000, 3, down));
    expect(link?.symptoms?.map(({ kind }) => kind)).toEqual(['link-down']);
    expect(beforeFault()?.symptoms).toBeUndefined();
    expect(beforeFault(formed(4000, false))?.symptoms).toEqual([{ kind: 'unformed' }]);
  });
  test('without a fault, is judged at the end of the run', () => {
    expect(judged([...set, at(12_000, { kind: 'note', text: '' })], 'none')).toMatchObject({
      verdict: 'pass',
      observed: '6 nodes, 3 masters, ready for 11.0s; formed by this tool',
    });
    expect(judged(set)).toMatchObject({
      verdict: 'inconclusive',
      observed: 'the run ended before the set-up was known to be formed',
    });
  });

  describe('broken', () => {
    const broken = (ms: number): RunEvent => at(ms, { kind: 'broken', message: 'wrong image' });
    const lines = Array.from({ length: 12 }, (_, index) => `line ${index}`);
    // Redis begins a fatal error with an empty line
    const log: EventBody = {
      kind: 'pod-log',
      pod: 'redis-0',
      container: 'redis',
      lines: lines.flatMap((line) => ['', line]),
    };
    const crashing = {
      ready: false,
      containers: podState(0, ipOf(0)).containers.map((container) => ({
        ...container,
        ready: false,
        restarts: 3,
      })),
    };
    const logged = lines.slice(2).map((line) => `redis-0/redis: ${line}`);
    test('a pod that never ran is inconclusive where programs waited for a CPU all the time', () => {
      const waited = (cpuPressure: number, change: Partial<PodState>, ...others: RunEvent[]) =>
        judged([
          at(1000, { kind: 'phase', name: 'ready', edge: 'begin' }),
          pod(1000, 0, { ready: false, phase: 'Pending', ...change }),
          ...others,
          ...Array.from({ length: 30 }, (_, second) =>
            at(2000 + second * 1000, {
              kind: 'host',
              cpuPressure,
              steal: 0,
              loopLagMs: 0,
              runDelay: 0.05,
            }),
          ),
          at(31_000, {
            kind: 'broken',
            message: 'waited 30.0s for 6 Redis pods to be started',
            failure: { kind: 'deadline', symptoms: [] },
          }),
        ]);
      expect(waited(1, { containers: [] })).toMatchObject({
        verdict: 'inconclusive',
        starved: true,
      });
      expect(waited(0.5, { containers: [] })?.verdict).toBe('fail');
      const containers = podState(0, ipOf(0)).containers.map((container) => ({
        ...container,
        state: 'waiting' as const,
        reason: 'ContainerCreating',
      }));
      expect(waited(1, { containers })?.verdict).toBe('inconclusive');
      expect(waited(1, { containers: [] }, pod(1000, 1))?.verdict).toBe('inconclusive');
      // its postStart hook hangs
      expect(waited(1, { containers }, pod(1000, 1))?.verdict).toBe('fail');
      // its init container runs and runs
      expect(waited(1, {})?.verdict).toBe('fail');
    });
    test('lists the message, then crashes, then the last ten log lines', () => {
      expect(beforeFault(formed(4000, false), broken(5000), at(6000, log))).toMatchObject({
        verdict: 'fail',
        observed: 'forming (by tool) did not succeed: create hangs',
        evidence: ['forming (by tool) did not succeed: create hangs', 'wrong image', ...logged],
      });
      expect(beforeFault(broken(5000), pod(6000, 0, crashing))?.evidence).toEqual([
        'wrong image',
        'redis-0: redis running, 3 restarts',
      ]);
    });
    test.each([
      ['cluster-bus-port-protected-mode is enabled but tls-cluster is disabled', true],
      [`>>> 'cluster-bus-port-protected-mode "no"'`, false],
    ])('the log line %s shows a protected cluster bus: %s', (line, isProtected) => {
      const refusal = at(6000, { kind: 'pod-log', pod: 'p', container: 'redis', lines: [line] });
      for (const givenUp of [[broken(5000)], []]) {
        const finding = beforeFault(...givenUp, pod(6000, 0, crashing), refusal);
        expect(finding?.verdict).toBe('fail');
        expect(finding?.symptoms?.some(({ kind }) => kind === 'bus-protected')).toBe(isProtected);
      }
    });
    test('blames servers that crash during forming', () => {
      expect(beforeFault(formed(4000, false), pod(6000, 0, crashing))?.symptoms).toEqual([
        { kind: 'unformed' },
        { kind: 'crash-loop', how: 'failed' },
      ]);
    });
    test('lists a crashing pod that is not a server', () => {
      const operator = { ...podState(0, ipOf(0)), ...crashing, name: 'operator', uid: 'operator' };
      const beside = at(4000, { kind: 'pod', part: 'other', pod: operator });
      expect(beforeFault(beside, broken(5000))?.evidence).toEqual([
        'wrong image',
        'beside the servers, operator: redis running, 3 restarts',
      ]);
      expect(beforeFault(beside)?.verdict).toBe('pass');
    });
    test('takes the cause from the violation, not from the message', () => {
      const gaveUp = (...wrong: readonly Violation[]) =>
        beforeFault(at(5000, { kind: 'broken', message: 'gave it up', wrong }));
      const flagged = {
        kind: 'master-flags',
        sentinel: 'redis-0/sentinel',
        name: 'mymaster',
        flags: ['disconnected', 's_down'],
      } as const;
      expect(gaveUp(flagged)?.symptoms).toEqual([flagged]);
      expect(gaveUp(flagged, { kind: 'no-master' })?.symptoms).toEqual([flagged]);
      expect(gaveUp()?.symptoms).toEqual([]);
    });
    test('a crash fails by itself', () => {
      expect(beforeFault(pod(6000, 0, crashing), at(6000, log))).toMatchObject({
        verdict: 'fail',
        observed: 'redis-0: redis running, 3 restarts',
        evidence: ['redis-0: redis running, 3 restarts', ...logged],
      });
    });
    test('what broke after the fault is another check’s', () => {
      expect(beforeFault(broken(20_000))?.verdict).toBe('fail');
      expect(beforeFault(broken(20_001))?.verdict).toBe('pass');
      expect(beforeFault(formed(20_001, false))?.verdict).toBe('pass');
      expect(judged([...set, broken(99_000)])).toMatchObject({ verdict: 'fail' });
    });
    test('nothing is said when infrastructure ended the run before the fault', () => {
      const ended = at(5000, { kind: 'infrastructure', message: 'no image' });
      expect(judged([...set, ended])).toBeNull();
      expect(judged([...set, ended, broken(6000)])?.verdict).toBe('fail');
      expect(beforeFault(ended)?.verdict).toBe('pass');
    });
    test('caps evidence at 30 lines', () => {
      const many = Array.from({ length: 31 }, () => broken(5000));
      expect(beforeFault(...many)?.evidence).toHaveLength(30);
    });
  });

  describe('wrong right before the fault', () => {
    const restored = (ms: number) => view(ms, 1);
    test('fails after two seconds, and is inconclusive before', () => {
      const text = 'redis-1 reports cluster_state fail';
      expect(beforeFault(view(17_999, 1, wrongState))).toMatchObject({
        verdict: 'fail',
        observed: text,
        evidence: [text],
      });
      expect(beforeFault(view(18_000, 1, wrongState))?.verdict).toBe('fail');
      expect(beforeFault(view(18_001, 1, wrongState))).toMatchObject({
        verdict: 'inconclusive',
        observed: text,
      });
      expect(beforeFault(view(17_000, 1, wrongState), restored(19_999))?.verdict).toBe('pass');
      expect(beforeFault(view(20_000, 1, wrongState))?.verdict).toBe('pass');
      expect(
        beforeFault(view(17_000, 1, wrongState), restored(19_000), view(19_500, 1, wrongState))
          ?.verdict,
      ).toBe('inconclusive');
    });
    test('is inconclusive when the fault comes 1 s after the pods became ready', () => {
      const early = set.map((event) => ({ ...event, atUs: 0 }));
      expect(judged([...early, injection(1000)])).toMatchObject({
        verdict: 'inconclusive',
        observed: 'all pods had been ready for only 1.0s',
      });
    });
    test('reports an unobserved pod only when nothing else is violated', () => {
      const blind = beforeFault(view(5000, 4, () => null));
      expect(blind).toMatchObject({ verdict: 'inconclusive' });
      expect(blind?.observed).toContain('cannot reach redis-4');
      const both = beforeFault(
        view(5000, 4, () => null),
        view(5000, 1, wrongState),
      );
      expect(both).toMatchObject({
        verdict: 'fail',
        observed: 'redis-1 reports cluster_state fail',
        evidence: ['redis-1 reports cluster_state fail'],
      });
    });
    test('no master owns a slot: fails where pods are, inconclusive where none is', () => {
      const none = 'no master owns any slot';
      expect(judged([injection(20_000)])).toMatchObject({
        verdict: 'inconclusive',
        observed: none,
        evidence: [none],
      });
    });
    test('a replica whose link is down fails', () => {
      const text = 'redis-4 has its link to redis-1 (bbbbbbbb) down';
      expect(beforeFault(view(5000, 4, down))).toMatchObject({
        verdict: 'fail',
        observed: text,
        evidence: [text],
      });
    });
    test('fails for each master without a replica', () => {
      const alone: ViewChange = (_pod, _ms, server) => ({
        ...server,
        nodes: server.nodes.filter(({ masterId }) => masterId === null),
        slots: server.slots.map((range) => ({ ...range, nodes: range.nodes.slice(0, 1) })),
      });
      const masters = [0, 1, 2].flatMap((index) => [pod(1000, index), view(3000, index, alone)]);
      expect(judged([...masters, injection(20_000)])).toMatchObject({
        verdict: 'fail',
        observed: 'redis-0 serves 0-5460 and has no replica in sync',
        evidence: [
          'redis-0 serves 0-5460 and has no replica in sync',
          'redis-1 serves 5461-10922 and has no replica in sync',
          'redis-2 serves 10923-16383 and has no replica in sync',
        ],
      });
    });
    test('a pod that had gone before is no part of it', () => {
      const gone = at(6000, { kind: 'pod-gone', name: 'redis-9', uid: 'uid-9' });
      const extra = [pod(1000, 9, { name: 'redis-9', uid: 'uid-9' }), gone];
      const event = viewEvent(1, 2000, now, undefined);
      const told = event.kind === 'view' ? { ...event.view, pod: 'redis-9', uid: 'uid-9' } : null;
      const seen = told ? [at(2000, { kind: 'view', view: told })] : [];
      expect(beforeFault(...extra, ...seen)?.verdict).toBe('pass');
    });
  });
});

describe('a failover during the start', () => {
  const as =
    (role: 'master' | 'slave', runId?: string): ViewChange =>
    (_pod, _ms, server) => ({
      ...server,
      runId: runId ?? server.runId,
      replication: { ...server.replication, role, masterLink: role === 'slave' ? 'down' : null },
    });

  test('is a note on a pass', () => {
    expect(beforeFault(view(2000, 3, as('master')), view(2000, 0, as('slave')))).toMatchObject({
      verdict: 'pass',
      note: expect.stringMatching(/^A replica became master before any fault \(\S+-0 at /),
    });
  });

  test.each([
    ['a master that becomes a replica', [view(2000, 3, as('master'))]],
    ['the first master of all', [view(2000, 0, as('slave'))]],
    ['a restart as master', [view(2000, 3, as('master')), view(2000, 0, as('slave', 'earlier'))]],
    ['a promotion after the fault', [view(25_000, 3, as('master'))]],
  ])('is not seen in %s', (_, events) => {
    const { verdict, note } = beforeFault(...events) ?? {};
    expect([verdict, note]).toEqual(['pass', undefined]);
  });
});

test.each([
  [true, 'inconclusive'],
  [false, 'fail'],
])('unready replicas in sync, beside a master that is ready: %s, give %s', (isReady, verdict) => {
  const { report, events: stored } = storedRun('ready-as-master');
  const events = stored.map((event) =>
    event.kind === 'pod' && event.part === 'redis'
      ? { ...event, pod: { ...event.pod, ready: event.pod.ready && isReady } }
      : event,
  );
  expect(
    evaluate({ plan: report.plan, topology: 'sentinel', events, operations: [] }).verdict,
  ).toBe(verdict);
});

test.each([
  [true, undefined],
  [false, true],
])('a failed start whose pods are ready: %s, is down: %s', (isReady, isDown) => {
  const { report, events: stored } = knownBadRun('masterauth-missing');
  const events = stored.map((event) =>
    event.kind === 'pod' && event.part === 'redis'
      ? { ...event, pod: { ...event.pod, ready: event.pod.ready && isReady } }
      : event,
  );
  const { findings } = evaluate({ plan: report.plan, topology: 'cluster', events, operations: [] });
  const found = findings.find(({ id }) => id === 'topology-formed');
  expect([found?.verdict, found?.isDown]).toEqual(['fail', isDown]);
});
