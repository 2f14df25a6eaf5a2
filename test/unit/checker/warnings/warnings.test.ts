import { describe, expect, test } from 'vitest';
import { type Evaluation, evaluate } from '../../../../src/checker/evaluate.ts';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { judge } from '../judging.ts';
import { container, profile } from '../profile/build-profile.ts';
import { podState } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, runIndexOf } from '../small-index.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';

describe('master-without-persistence', () => {
  const judged = (persists: boolean, held = true) => {
    const evidence = evidenceOf(storedRun('sentinel'));
    const events = evidence.events.map((event): RunEvent => {
      if (event.kind === 'snapshot') return { ...event, persists };
      return !held && event.kind === 'fault' && event.stage === 'injected'
        ? { ...event, held }
        : event;
    });
    const { verdict, warnings } = evaluate({ ...evidence, events });
    return { verdict, warning: warnings.find(({ id }) => id === 'master-without-persistence') };
  };

  test('is raised once for all held masters, and the run still passes', () => {
    const { verdict, warning } = judged(false);
    expect(verdict).toBe('pass');
    expect(warning?.evidence).toEqual([
      expect.stringContaining('fault f2'),
      expect.stringContaining('fault f1'),
    ]);
  });

  test('is not raised for masters that persist their data', () => {
    expect(judged(true).warning).toBeUndefined();
  });

  test('is not raised when the master was not held down', () => {
    expect(judged(false, false).warning).toBeUndefined();
  });
});

describe('a master with only snapshots, after a plain delete', () => {
  const said = ({ crash = true, second = 'master-delete', loss = 'auto' }) => {
    const { plan, ...evidence } = evidenceOf(storedRun('sentinel'));
    const events = evidence.events.flatMap((event) => {
      if (event.kind === 'fault') {
        const name = event.faultId === 'f2' ? second : 'master-delete';
        return { ...event, name, held: false, hold: 'none' };
      }
      if (event.kind !== 'snapshot') return event;
      const own = profile(event.pod, { container: container({ dataClaim: 'data' }) });
      return [
        { ...event, mayForget: true },
        { ...own, atUs: event.atUs },
      ];
    });
    const { warnings, findings } = evaluate({
      ...evidence,
      events,
      plan: {
        ...plan,
        setup: { ...plan.setup, manifests: 'k8s' },
        faults: { ...plan.faults, crash },
        assert: { ...plan.assert, loss },
      },
    });
    const asksForKill = (text = '') => text.includes('Run with --fault process-kill');
    return [
      ...warnings.filter(({ message }) => asksForKill(message)).map(({ id }) => id),
      ...findings.filter(({ note }) => asksForKill(note)).map(() => 'note'),
    ];
  };

  test.each([
    ['keeps its warning', {}, ['master-without-persistence']],
    ['keeps it without a crash', { crash: false }, ['master-without-persistence']],
    ['is cleared by a kill', { second: 'process-kill' }, []],
    ['may be a cache', { loss: 'any' }, []],
  ])('%s', (_, options, expected) => {
    expect(said(options)).toEqual(expected);
  });
});

describe('app-restarted', () => {
  const appPod = (ms: number, restarts: number) => {
    const pod = podState(1, ipOf(0));
    const lastExit = restarts === 0 ? null : { reason: 'Error', exitCode: 137 };
    const containers = pod.containers.map((container) => ({ ...container, restarts, lastExit }));
    const own = { name: 'web-1', uid: 'w1', ips: ['10.9.0.1'], containers };
    return at(ms, { kind: 'pod', part: 'other', pod: { ...pod, ...own } });
  };
  const restartedAt = (ms: number) =>
    judge({
      events: (events) => [
        ...events,
        at(1000, { kind: 'app', own: true, service: 'web' }),
        at(1000, { kind: 'endpoint', service: 'web', addresses: ['10.9.0.1'] }),
        appPod(1000, 0),
        appPod(ms, 1),
      ],
    });

  test('is raised for a restart during the fault, and the run still passes', () => {
    expect(restartedAt(25_000)).toMatchObject({
      verdict: 'pass',
      warnings: [
        { id: 'app-restarted', evidence: [expect.stringContaining('web-1 exited with code 137')] },
      ],
    });
  });

  test('is not raised for a restart before the fault', () => {
    expect(restartedAt(2000)).toMatchObject({ verdict: 'pass', warnings: [] });
  });
});

describe('liveness-probe-failing', () => {
  const withProbe = (state: 'failing' | 'delayed') =>
    judge({
      events: (events) => {
        const faultId = events.find((event) => event.kind === 'fault')?.faultId ?? '';
        const probes = [{ pod: 'redis-2', container: 'redis', state, inMs: 290_000 }];
        return [...events, at(40_000, { kind: 'unprobed', faultId, probes })];
      },
    });

  test('is raised for a probe that kept failing, and the run still passes', () => {
    expect(withProbe('failing')).toMatchObject({
      verdict: 'pass',
      warnings: [{ id: 'liveness-probe-failing', message: expect.stringContaining('redis-2') }],
    });
  });

  test('is not raised for a probe that had not started', () => {
    expect(withProbe('delayed')).toMatchObject({ verdict: 'pass', warnings: [] });
  });
});

describe('stale-sentinel-replicas', () => {
  const staleWarnings = ({ warnings }: Evaluation) =>
    warnings.filter(({ id }) => id === 'stale-sentinel-replicas');

  test('is raised for a replica at an address without a pod, and the run still passes', () => {
    const evidence = evidenceOf(storedRun('sentinel'));
    const faultUs = evidence.events.find(({ kind }) => kind === 'fault')?.atUs ?? 0;
    const address = { ip: '10.99.0.9', host: '10.99.0.9' };
    const events = evidence.events.map((event): RunEvent => {
      if (event.kind !== 'view' || !event.view.sentinel || event.atUs < faultUs) return event;
      const { sentinel } = event.view;
      const masters = sentinel.masters.map((master) => {
        const stale = master.replicas
          .slice(0, 1)
          .map((replica) => ({ ...replica, ...address, flags: ['slave', 's_down'] }));
        return { ...master, replicas: [...master.replicas, ...stale] };
      });
      return { ...event, view: { ...event.view, sentinel: { ...sentinel, masters } } };
    });
    const evaluation = evaluate({ ...evidence, events });
    expect(evaluation.verdict).toBe('pass');
    expect(staleWarnings(evaluation)).toMatchObject([
      { message: expect.stringContaining('a replica at 10.99.0.9') },
    ]);
  });

  test('is not raised when every listed replica has a pod', () => {
    expect(staleWarnings(evaluate(evidenceOf(storedRun('sentinel'))))).toEqual([]);
  });
});

test('a risk that checks report after several faults is one warning with the last message', () => {
  const after = (faultId: string, message: string): Finding => ({
    id: 'no-ghosts',
    verdict: 'pass',
    expected: '',
    observed: '',
    evidence: [],
    faultId,
    risks: [{ id: 'sentinel-reset', message }],
  });
  expect(warningsOf(runIndexOf([]), [after('f1', 'first'), after('f2', 'second')])).toEqual([
    {
      id: 'sentinel-reset',
      message: 'second',
      evidence: ['seen by no-ghosts after fault f2', 'seen by no-ghosts after fault f1', 'first'],
      fix: expect.objectContaining({ summary: expect.stringContaining('SENTINEL RESET') }),
    },
  ]);
});

test("a warning's fix has the place that the run recorded, and none in older evidence", () => {
  const finding: Finding = {
    id: 'no-ghosts',
    verdict: 'pass',
    expected: '',
    observed: '',
    evidence: [],
    risks: [{ id: 'sentinel-reset', message: 'm' }],
  };
  const place = { object: 'StatefulSet redis', file: 'redis.yaml', line: 4 };
  const places = [{ anchor: 'sentinel-workload', workload: 'redis', place }] as const;
  const fixIn = (...events: RunEvent[]) => warningsOf(runIndexOf(events), [finding])[0]?.fix;
  expect(fixIn({ kind: 'places', atUs: 0, places })?.place).toEqual(place);
  expect(Object.keys(fixIn() ?? {})).toEqual(['summary', 'snippet']);
});
