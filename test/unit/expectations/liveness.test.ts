import { describe, expect, test } from 'vitest';
import { mayHideKill, pendingLiveness } from '../../../src/expectations/liveness.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';

/**
 * Goal: the run waits for liveness probes that have not looked yet or whose last look failed, and
 * for nothing else.
 */
const startMs = Date.parse('2026-01-01T00:00:00Z');
const at = (seconds: number) => new Date(startMs + seconds * 1000).toISOString();

function pod(livenessProbe: object | undefined, metadata: object = {}): KubeObject {
  const redis = { name: 'redis', ...(livenessProbe ? { livenessProbe } : {}) };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'redis-0', uid: 'a', ...metadata },
    spec: { containers: [redis] },
    status: { containerStatuses: [{ name: 'redis', state: { running: { startedAt: at(0) } } }] },
  };
}
const event = (reason: string, message: string, seconds: number, uid = 'a'): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Event',
  metadata: { name: 'e' },
  reason,
  message,
  involvedObject: { uid },
  lastTimestamp: at(seconds),
});
const pending = (seconds: number, one: KubeObject, events: readonly KubeObject[] = []) =>
  pendingLiveness([one], events, startMs + seconds * 1000).map(
    ({ state, untilMs }) => `${state} until ${(untilMs - startMs) / 1000}`,
  );

describe('a probe that has not begun', () => {
  const late = { initialDelaySeconds: 30, periodSeconds: 5 };
  test('is awaited until it must have run once', () => {
    expect(pending(10, pod(late))).toEqual(['delayed until 35']);
    expect(pending(35, pod(late))).toEqual([]);
  });
  test('is not awaited without an initial delay or without a probe', () => {
    expect(pending(0, pod({ periodSeconds: 600 }))).toEqual([]);
    expect(pending(0, pod(undefined))).toEqual([]);
  });
  test('is ignored for a terminating pod or a Job', () => {
    expect(pending(10, pod(late, { deletionTimestamp: at(9) }))).toEqual([]);
    const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'job', uid: 'j' }];
    expect(pending(10, pod(late, { ownerReferences }))).toEqual([]);
  });
});

describe('a probe that fails', () => {
  const failed = event('Unhealthy', 'Liveness probe failed: NOAUTH', 50);
  test('is awaited until its next attempt would have failed too', () => {
    expect(pending(51, pod({}), [failed])).toEqual(['failing until 63']);
    expect(pending(63, pod({}), [failed])).toEqual([]);
  });
  test('and kills its container is awaited for the grace period', () => {
    const killing = 'Container redis failed liveness probe, will be restarted';
    const both = [event('Killing', killing, 50), failed];
    expect(pending(75, pod({}), both)).toEqual(['failing until 82']);
  });
  test('is the one of its container, not of another in the pod', () => {
    const both = pod({});
    const exporter = { name: 'exporter', livenessProbe: {} };
    const sidecar = { name: 'exporter', state: { running: { startedAt: at(0) } } };
    const ofTwo: KubeObject = {
      ...both,
      spec: { containers: [{ name: 'redis', livenessProbe: {} }, exporter] },
      status: {
        containerStatuses: [{ name: 'redis', state: { running: { startedAt: at(51) } } }, sidecar],
      },
    };
    const of = (container: string, one: KubeObject): KubeObject => ({
      ...one,
      involvedObject: { uid: 'a', fieldPath: `spec.containers{${container}}` },
    });
    const killing = event(
      'Killing',
      'Container redis failed liveness probe, will be restarted',
      50,
    );
    expect(pending(52, ofTwo, [of('redis', killing)])).toEqual([]);
    expect(pending(52, ofTwo, [of('redis', killing), of('exporter', failed)])).toEqual([
      'failing until 63',
    ]);
  });
  test.each([
    ['of another kind', event('Unhealthy', 'Readiness probe failed: no', 50)],
    ['of another pod', event('Unhealthy', 'Liveness probe failed: no', 50, 'b')],
    ['of the container before this one', event('Unhealthy', 'Liveness probe failed: no', -1)],
  ])('%s is not', (_, other) => {
    expect(pending(2, pod({}), [other])).toEqual([]);
    expect(pending(51, pod({}), [other])).toEqual([]);
  });
});

test.each([
  ['livenessProbe', 25, 'Normal', 'v1.32.0', true],
  ['livenessProbe', 24, 'Normal', 'v1.32.0', false],
  ['livenessProbe', 25, 'Warning', 'v1.32.0', false],
  ['livenessProbe', 25, 'Warning', 'v1.31.9', true],
  ['readinessProbe', 25, 'Normal', 'v1.32.0', false],
])('with a %s, %i %s Events on %s may hide a kill: %s', (field, count, type, version, hides) => {
  const probed = { metadata: { uid: 'a' }, spec: { containers: [{ [field]: {} }] } };
  const events = [{ involvedObject: { uid: 'a' }, type, count }];
  expect(mayHideKill(probed as never, events as never, version)).toBe(hides);
});
