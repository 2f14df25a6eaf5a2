import { describe, expect, test } from 'vitest';
import type { Evaluation } from '../../../../src/checker/evaluate.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { FaultTarget } from '../../../../src/model/fault.ts';
import type { FaultStep } from '../../../../src/model/fault-step.ts';
import { check, failedChecks, inconclusiveChecks, judge } from '../judging.ts';
import { podState } from '../script-cluster.ts';
import { idOf, ipOf } from '../script-plan.ts';

/**
 * Goal: two faults that are in force together are each proven, and judged together by what holds once
 * both are over. Method: the script's master redis-0 is down from 20 s to 28 s; from 22 s to 26 s the
 * replica redis-4 of another shard is deleted too, and it is back at 33 s.
 */
const step: FaultStep = {
  fault: 'master-delete',
  target: null,
  hold: 'auto',
  awayMs: 400,
  graceSeconds: null,
  pauseMs: 0,
  mustFail: [],
};
const replica: FaultTarget = {
  pod: 'redis-4',
  uid: 'uid-4',
  nodeId: idOf(4),
  ip: ipOf(4),
  slots: null,
  role: 'slave',
};
const at = (ms: number, body: EventBody): RunEvent => ({ atUs: ms * 1000, ...body });
const told = (ms: number, stage: 'inject' | 'injected' | 'landed' | 'release' | 'released') =>
  at(ms, {
    kind: 'fault',
    faultId: 'f2',
    name: 'replica-delete',
    hold: 'auto',
    stage,
    targets: [replica],
    predicted: null,
    detail: `redis-4: ${stage}`,
  });
const pod = (ms: number, change: object) =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(4, ''), ...change } });

interface Second {
  readonly landed?: boolean;
  readonly overlap?: boolean;
  readonly backMs?: number;
  readonly mustFail?: FaultStep['mustFail'];
}

function judged({ landed = true, overlap = true, backMs = 33_000, mustFail = [] }: Second = {}) {
  const isIts = (event: RunEvent) => event.kind === 'view' && event.view.uid === 'uid-4';
  return judge({
    plan: (plan) => {
      const second = { ...step, fault: 'replica-delete', overlap, mustFail } as const;
      return { ...plan, faults: { ...plan.faults, failovers: null, steps: [step, second] } };
    },
    events(events) {
      const its = events.findLast(isIts);
      const others = events.filter(
        (event) => !isIts(event) || event.atUs < 22_100e3 || event.atUs > backMs * 1000,
      );
      const again = others.map((event) =>
        event.atUs > backMs * 1000
          ? (JSON.parse(JSON.stringify(event).replaceAll('"uid-4"', '"uid-4b"')) as RunEvent)
          : event,
      );
      const snapshots = again.flatMap((event) =>
        event.kind === 'snapshot' ? [{ ...event, faultId: 'f2' }] : [],
      );
      const view = its?.kind === 'view' ? its.view : null;
      if (view === null) throw new Error('redis-4 says nothing');
      const gone = { status: 'unreachable', error: 'ECONNRESET', server: null } as const;
      return [
        ...again,
        ...snapshots,
        told(22_000, 'inject'),
        told(22_010, 'injected'),
        pod(22_020, { terminating: true, ready: false }),
        at(22_100, { kind: 'view', view: { ...view, ...gone } }),
        ...(landed ? [told(24_200, 'landed')] : []),
        told(26_000, 'release'),
        told(26_005, 'released'),
        at(26_010, { kind: 'pod-gone', name: 'redis-4', uid: 'uid-4' }),
        pod(backMs - 2000, { uid: 'uid-4b', ready: false }),
        pod(backMs - 1000, { uid: 'uid-4b' }),
        at(backMs, { kind: 'view', view: { ...view, uid: 'uid-4b' } }),
      ];
    },
  });
}

const faultsOf = ({ findings }: Evaluation, id: string) =>
  findings.filter((finding) => finding.id === id).map(({ faultId }) => faultId);

describe('a replica that is deleted while a master of another shard is down', () => {
  test('passes, with a proof, a timeline and an entry of each', () => {
    const evaluation = judged();
    expect(evaluation.reasons).toEqual([]);
    expect(evaluation.verdict).toBe('pass');
    expect(faultsOf(evaluation, 'fault-landed')).toEqual(['f1', 'f2']);
    expect(faultsOf(evaluation, 'promotion')).toEqual(['f1']);
    expect(faultsOf(evaluation, 'topology-converged')).toEqual(['f1']);
    expect(evaluation.faults).toMatchObject([
      { id: 'f1', mode: 'promoted', timeline: { injectedMs: 20_000, promotedMs: 27_600 } },
      { id: 'f2', mode: 'restarted', timeline: { injectedMs: 22_010, stoppedMs: 22_100 } },
    ]);
  });

  test('fails as two sequential faults, because the second would have begun in a broken cluster', () => {
    expect(failedChecks(judged({ overlap: false }))).toContain('identity-kept');
  });

  test('without the proof of the second nothing is proven', () => {
    const evaluation = judged({ landed: false });
    expect(inconclusiveChecks(evaluation)).toEqual(['fault-landed']);
    expect(check(evaluation, 'fault-landed').verdict).toBe('pass'); // of the first
  });

  test('a replica that stays down fails both faults', () => {
    const evaluation = judged({ backMs: 99_000 });
    expect(failedChecks(evaluation)).toContain('replication-restored');
    expect(evaluation.faults.map(({ verdict }) => verdict)).toEqual(['fail', 'fail']);
  });

  test('a failure that the plan expects after the second fault may be reported for both', () => {
    const mustFail = ['replication-restored'] as const;
    expect(check(judged({ mustFail }), 'expected-failure').verdict).toBe('fail');
    expect(judged({ mustFail, backMs: 99_000 }).verdict).toBe('pass');
  });
});
