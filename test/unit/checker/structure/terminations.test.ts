import { describe, expect, test } from 'vitest';
import {
  appDisruption,
  killedAfterGrace,
  wasSignalled,
} from '../../../../src/checker/availability/terminations.ts';
import { worldAt } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { ContainerState, PodState } from '../../../../src/model/kube/pod.ts';
import { podState } from '../script-cluster.ts';
import { ipOf, victim } from '../script-plan.ts';
import { at, indexedFault, request, runIndexOf } from '../small-index.ts';

const container = (change: Partial<ContainerState>): readonly ContainerState[] =>
  podState(0, ipOf(0)).containers.map((one) => ({ ...one, ...change }));
const fault = indexedFault({ endUs: 100e6 });

describe('killedAfterGrace', () => {
  const ending = (ms: number, change: Partial<PodState> = {}): RunEvent =>
    at(ms, {
      kind: 'pod',
      part: 'redis',
      pod: { ...podState(0, ipOf(0)), terminating: true, graceSeconds: 30, ...change },
    });
  const ended = (ms: number, change: Partial<ContainerState>) =>
    ending(ms, {
      containers: container({ state: 'terminated', reason: 'Error', exitCode: 137, ...change }),
    });
  const gone = (ms: number): RunEvent =>
    at(ms, { kind: 'pod-gone', name: 'redis-0', uid: 'uid-0' });
  const of = (...events: RunEvent[]) => killedAfterGrace(runIndexOf(events), fault);

  test('finds a victim that was killed at the end of its grace period', () => {
    expect(of(ending(10_000), ended(40_200, {}))).toEqual({ pod: 'redis-0', afterMs: 30_200 });
    // not held, it may be gone before its container's end is seen
    expect(of(ending(10_000), gone(40_500))).toEqual({ pod: 'redis-0', afterMs: 30_500 });
  });
  test('counts from its own deletion to the first sight of its end, from nine tenths of the period on', () => {
    const others = [ending(10_000, { terminating: false }), ending(11_000, { uid: 'uid-1' })];
    expect(of(...others, ending(20_000), ended(47_000, {}), ended(48_000, {}))?.afterMs).toBe(
      27_000,
    );
    expect(of(ending(10_000), gone(40_000), gone(41_000))?.afterMs).toBe(30_000);
  });
  test('uses the container that exited, while another one still runs', () => {
    const beside = (exitCode: number) =>
      ending(40_000, {
        containers: [...container({}), ...container({ state: 'terminated', exitCode })],
      });
    expect(of(ending(10_000), beside(137))?.afterMs).toBe(30_000);
    expect(of(ending(10_000), beside(0), gone(41_000))).toBeNull();
  });
  test("does not take an init container's exit for the server's", () => {
    const init = container({ name: 'init', state: 'terminated', exitCode: 0 });
    const events = [
      ending(10_000, { containers: [...init, ...container({ name: 'redis' })] }),
      gone(41_000),
    ];
    const targets = fault.targets.map((target) => ({ ...target, container: 'redis' }));
    expect(killedAfterGrace(runIndexOf(events), { ...fault, targets })?.afterMs).toBe(31_000);
  });
  test('ignores a victim with an unknown grace period', () => {
    const pod = { ...podState(0, ipOf(0)), terminating: true };
    expect(of(at(10_000, { kind: 'pod', part: 'redis', pod }), gone(41_000))).toBeNull();
  });
  test('ignores a victim that exited by itself, ran out of memory, or was killed on purpose', () => {
    expect(of(ending(10_000), ended(40_200, { exitCode: 0, reason: 'Completed' }))).toBeNull();
    expect(of(ending(10_000), ended(40_200, { reason: 'OOMKilled' }))).toBeNull();
    expect(of(ending(10_000), ended(11_000, {}))).toBeNull();
    expect(of(ending(10_000), ended(11_000, { exitCode: 0 }), gone(41_000))).toBeNull();
    expect(of(ending(10_000, { graceSeconds: 0 }), gone(41_000))).toBeNull();
    expect(of()).toBeNull();
  });
});

describe('the app’s own pods during a fault', () => {
  const app = at(0, { kind: 'app', own: false, service: 'web' });
  const endpoint = (ms: number, ...addresses: string[]) =>
    at(ms, { kind: 'endpoint', service: 'web', addresses });
  const pod = (ms: number, restarts: number, exitCode = 137): RunEvent =>
    at(ms, {
      kind: 'pod',
      part: 'other',
      pod: {
        ...podState(1, ipOf(0)),
        name: 'web-1',
        uid: 'w1',
        ips: ['10.9.0.1'],
        containers: container({ restarts, lastExit: { reason: 'Error', exitCode } }),
      },
    });
  const of = (...events: RunEvent[]) => appDisruption(runIndexOf([app, ...events]), fault);

  test('were restarted', () => {
    expect(of(endpoint(1, '10.9.0.1'), pod(1, 0), pod(20_000, 1))).toEqual({
      kind: 'restarted',
      pod: 'web-1',
      exitCode: 137,
    });
  });
  test.each([
    [9999, false],
    [10_000, true],
    [100_000, true],
    [100_001, false],
  ])('were first seen restarted at %i ms, which is during the fault: %s', (ms, during) => {
    expect(of(endpoint(1, '10.9.0.1'), pod(ms, 1)) !== null).toBe(during);
  });
  const behind = (part: 'app' | 'redis' | 'observer', containers: readonly ContainerState[]) => {
    const state = { ...podState(1, ipOf(0)), ips: ['fd00::1', '10.9.0.1'], containers };
    return of(endpoint(1, '10.9.0.1'), at(20_000, { kind: 'pod', part, pod: state }));
  };
  const again = (exitCode: number) =>
    container({ restarts: 1, lastExit: { reason: 'Error', exitCode } });
  test('are those with one address in the Service, but never a Redis pod or the observer', () => {
    expect(behind('app', again(1))?.kind).toBe('restarted');
    expect(behind('redis', again(1))).toBeNull();
    expect(behind('observer', again(1))).toBeNull();
  });
  test('ended as the first of the containers did that were restarted together', () => {
    expect(behind('app', [...container({}), ...again(2), ...again(3)])).toMatchObject({
      exitCode: 2,
    });
  });
  test('ended as the container did that restarted now, not one that did so earlier', () => {
    const events = [0, 1].map((restarts) => {
      const now = container({ name: 'web', restarts, lastExit: { reason: 'Error', exitCode: 3 } });
      const state = { ...podState(1, ipOf(0)), ips: ['a'], containers: [...again(2), ...now] };
      return at(1 + restarts * 20_000, { kind: 'pod', part: 'app', pod: state });
    });
    expect(of(endpoint(1, 'a'), ...events)).toMatchObject({ exitCode: 3 });
  });
  test('did not crash when SIGTERM ended them', () => {
    expect([143, 1].map(wasSignalled)).toEqual([true, false]);
  });
  test.each<[name: string, events: RunEvent[], forMs: number | null]>([
    ['for the first second of the fault', [endpoint(10_000), endpoint(11_000, 'a')], 1000],
    ['until its end at most', [endpoint(95_000), endpoint(120_000, 'a')], 5000],
    ['not through the fault, when that was before it', [endpoint(1), endpoint(9000, 'a')], null],
    [
      'not when another one is empty',
      [at(20_000, { kind: 'endpoint', service: 'other', addresses: [] })],
      null,
    ],
  ])('were out of their Service %s', (_, events, forMs) => {
    expect(of(...events)).toEqual(forMs && { kind: 'out-of-service', forMs });
  });
  test('ignores restarts before the fault and of other pods', () => {
    expect(of(endpoint(1, '10.9.0.1'), pod(1, 1), pod(20_000, 1))).toBeNull();
    expect(of(endpoint(1, '10.9.0.7'), pod(1, 0), pod(20_000, 1))).toBeNull();
    expect(appDisruption(runIndexOf([pod(1, 0), pod(20_000, 1)]), fault)).toBeNull();
  });
  test('ended with the node whose power is gone, which says nothing of the app', () => {
    const events = [app, endpoint(1, '10.9.0.1'), pod(1, 0), pod(20_000, 1)];
    const before = worldAt(events, 1000);
    const pods = new Map([['uid-0', { pod: podState(1, ipOf(0)), part: 'redis' as const }]]);
    const stopped = (name: FaultName) =>
      indexedFault({ name, endUs: 100e6, targets: [victim], before: { ...before, pods } });
    expect(appDisruption(runIndexOf(events), stopped('node-stop'))).toBeNull();
    expect(appDisruption(runIndexOf(events), stopped('process-kill'))).not.toBeNull();
  });
  test('are reported when all of them were out of their Service more than briefly', () => {
    const back = (ms: number) => of(endpoint(1, 'a'), endpoint(20_000), endpoint(ms, 'a'));
    expect(back(29_000)).toEqual({ kind: 'out-of-service', forMs: 9000 });
    expect(back(20_900)).toBeNull();
    expect(of(endpoint(1, 'a', 'b'), endpoint(20_000, 'a'))).toBeNull();
    expect(of(endpoint(1, 'a'), endpoint(20_000))).toEqual({
      kind: 'out-of-service',
      forMs: 80_000,
    });
  });
  test('were out of it for a part of a long outage: they went on failing when they were back', () => {
    const served = [15e6, 75e6].map((startUs, index) => request({ id: `${index}`, startUs }));
    const out = (ms: number) => [app, endpoint(1, 'a'), endpoint(20_000), endpoint(ms, 'a')];
    expect(appDisruption(runIndexOf(out(29_000), served), fault)).toBeNull();
    expect(appDisruption(runIndexOf(out(50_000), served), fault)?.kind).toBe('out-of-service');
  });
});
