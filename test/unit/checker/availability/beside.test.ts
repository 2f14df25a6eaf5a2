import { describe, expect, test } from 'vitest';
import { compareStopModes } from '../../../../src/checker/availability/stop-modes.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultName, FaultRecord, FaultTimeline } from '../../../../src/model/fault.ts';
import { stopModeLines } from '../../../../src/report/text/stop-mode-lines.ts';
import { victim } from '../script-plan.ts';

/** Told at 10 s; the moments are ms after that. */
function record(
  id: string,
  name: FaultName,
  [lastAck, stopped, firstAck]: readonly [number | null, number, number | null],
  role: 'master' | 'slave' = 'master',
): FaultRecord {
  const at = (ms: number | null) => (ms === null ? null : 10_000 + ms);
  const timeline: FaultTimeline = {
    injectedMs: 10_000,
    lastAckMs: at(lastAck),
    stoppedMs: at(stopped),
    suspectedMs: null,
    failedMs: null,
    promotedMs: null,
    firstAckMs: at(firstAck),
    firstOkMs: null,
    switchedMs: null,
    endpointMs: null,
    podReadyMs: null,
    redundantMs: null,
  };
  const target = { ...victim, role };
  const hold = 'none' as const;
  return {
    id,
    name,
    hold,
    target,
    mode: 'restarted',
    timeline,
    predictedMs: null,
    oldIp: null,
    newIp: null,
  };
}
const hook: RunEvent = { atUs: 1, kind: 'pre-stop', containers: ['redis'] };
const lines = (events: readonly RunEvent[], ...faults: FaultRecord[]) => {
  const beside = compareStopModes({ events }, faults);
  return beside === null ? null : stopModeLines(beside);
};
const kill = record('f2', 'process-kill', [0, 0, 1500]);

describe('graceful compared with abrupt shutdown', () => {
  test('reports both outages and their difference', () => {
    expect(lines([], record('f1', 'master-delete', [200, 500, 3200]), kill)).toEqual([
      'graceful shutdown (master-delete; restarted): write outage 3.0s, 300ms of it before the exit',
      'abrupt shutdown (process-kill; restarted): write outage 1.5s, 0ms of it before the exit',
      'with a graceful shutdown the outage is 1.5s longer than with an abrupt one',
    ]);
  });
  test('reports a preStop hook that blocks writes before the exit', () => {
    const slow = record('f1', 'master-delete', [100, 22_100, 24_000]);
    expect(lines([hook], slow, kill)?.at(-1)).toBe(
      'the preStop hook of redis makes it longer: with it writes stop 22.0s earlier before the exit',
    );
    // the same without a hook is the server's own doing, and is no hook's
    expect(lines([], slow, kill)?.join()).not.toContain('hook');
  });
  test('a hook that hands over first is not called slow, however long it takes to stop', () => {
    const handsOver = record('f1', 'master-delete', [100, 9000, 400]);
    expect(lines([hook], handsOver, kill)?.join()).not.toContain('makes it longer');
    expect(lines([hook], handsOver, kill)?.[0]).toContain('write outage 300ms, 300ms of it before');
  });
  test('averages several faults of the same kind', () => {
    const beside = compareStopModes({ events: [] }, [
      record('f1', 'master-delete', [0, 0, 1000]),
      kill,
      record('f3', 'pod-zero', [0, 0, 3000]),
    ]);
    expect(beside?.graceful).toMatchObject({ count: 2, totalMs: 2000 });
    expect(beside?.graceful.faults).toEqual(['master-delete', 'pod-zero']);
  });
  test('an outage too short to measure is not reported as zero', () => {
    const unseen = record('f2', 'process-kill', [null, 0, null]);
    const told = lines([], record('f1', 'master-delete', [0, 0, 1000]), unseen);
    expect(told?.[1]).toContain('write outage –');
    expect(told?.[2]).toBe('one of the two outages was too short to measure');
  });
  test('only masters are put side by side, and only where there are both', () => {
    expect(lines([], kill)).toBeNull();
    expect(lines([], kill, record('f1', 'replica-delete', [0, 0, 1], 'slave'))).toBeNull();
    expect(lines([], kill, record('f1', 'noop', [0, 0, 1]))).toBeNull();
  });
});

test.each([
  ['half a second more than after a kill is not its doing', 600, 100, 0, null],
  ['anything above that is', 601, 100, 0, 501],
  ['all of it is if the kill showed no silence', 601, 100, null, 601],
])('silence before the exit with a hook: %s', (_, toldMs, killedMs, lastAck, hookMs) => {
  const faults = [
    record('f1', 'master-delete', [0, toldMs, 3000]),
    record('f2', 'process-kill', [lastAck, killedMs, 3000]),
  ];
  expect(compareStopModes({ events: [hook] }, faults)?.hookMs).toBe(hookMs);
});

test('a silence that never ended has no length', () => {
  const endless = record('f1', 'master-delete', [0, 0, null]);
  expect(compareStopModes({ events: [] }, [endless, kill])?.graceful.totalMs).toBeNull();
});
