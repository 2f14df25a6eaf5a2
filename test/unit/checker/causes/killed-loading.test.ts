import { expect, test } from 'vitest';
import { killedWhileLoading } from '../../../../src/checker/availability/terminations.ts';
import type { ProbeLimit } from '../../../../src/model/event/profile.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { container, profile } from '../profile/build-profile.ts';
import { podState } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, indexedFault } from '../small-index.ts';
import { causeOf, explained, failed } from './build-context.ts';

const pod = podState(0, ipOf(0));
const fault = indexedFault();

/** From 20 s on, redis-0 has a new status each second. Its container restarts at 21.5 s. */
function found({
  statuses = ['loading', 'unreachable', 'loading'] as readonly NodeView['status'][],
  lastExit = { reason: 'Completed', exitCode: 0 },
  whileLoading = 'fails' as ProbeLimit['whileLoading'],
  faults = [fault],
}) {
  const livenessProbe = { delayMs: 2000, failingMs: 6000, whileLoading };
  const containers = pod.containers.map((one) => ({ ...one, restarts: 1, lastExit }));
  const view = { pod: pod.name, uid: pod.uid, address: '', error: null, server: null };
  const events = [
    at(5000, profile(pod.name, { container: container({ livenessProbe }) })),
    at(21_500, { kind: 'pod', part: 'redis', pod: { ...pod, containers } }),
    ...statuses.map((status, index) =>
      at(20_000 + 1000 * index, { kind: 'view', view: { ...view, status } }),
    ),
  ].sort((a, b) => a.atUs - b.atUs);
  return killedWhileLoading({ events, faults }, fault);
}

test('names the probe that kills a loading server', () => {
  expect(explained(failed('topology-converged'), { killedLoading: found({}) })).toMatchObject({
    cause: { id: 'probe-kills-loading-server' },
    why: expect.stringContaining('redis-0 was stopped while loading; its liveness probe'),
  });
});

test('explains an outage only when no replica took over', () => {
  const cause = (promoted: boolean) =>
    causeOf(failed('outage-within-budget'), { killedLoading: found({}), promoted });
  expect([cause(false), cause(true)]).toEqual(['probe-kills-loading-server', null]);
});

test.each<[string, Parameters<typeof found>[0]]>([
  ['the probe accepts LOADING', { whileLoading: 'passes' }],
  ['what the probe accepts is unknown', { whileLoading: 'unknown' }],
  ['the load ran out of memory', { lastExit: { reason: 'OOMKilled', exitCode: 137 } }],
  ['the load ended with an error', { lastExit: { reason: 'Error', exitCode: 1 } }],
  ['the load was over', { statuses: ['loading', 'ok', 'unreachable'] }],
  ['the next load succeeded', { statuses: ['loading', 'unreachable', 'loading', 'ok'] }],
  ['another fault began', { faults: [fault, indexedFault({ id: 'f2', beginUs: 20.5e6 })] }],
])('does not blame the probe when %s', (_, change) => {
  expect(found(change)).toBeNull();
});
