import { expect, test } from 'vitest';
import { podState } from '../../../../src/kube/pod-state.ts';
import type { PodEvent } from '../../../../src/model/event/kube.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import {
  imagesUnderTest,
  manifestDigests,
  stalledShare,
} from '../../../../src/run/evidence/conditions.ts';
import { faultOf } from '../../action/report.ts';

const object = (kind: string, name: string, rest: object = {}) =>
  ({ apiVersion: 'v1', kind, metadata: { name, uid: name }, ...rest }) as KubeObject;

test('images are those that ran, with their digest, or that a container waited for', () => {
  const digest = `sha256:${'a'.repeat(64)}`;
  const event = (part: PodEvent['part'], name: string, image: string, imageID = ''): RunEvent => {
    const state = imageID ? { running: {} } : { waiting: {} };
    const status = { containerStatuses: [{ name: 'main', image, imageID, state }] };
    return { kind: 'pod', atUs: 0, part, pod: podState(object('Pod', name, { status })) };
  };
  const events = [
    event('redis', 'redis-0', 'redis:8.0'),
    event('redis', 'redis-0', 'docker.io/library/redis:8', `docker.io/library/redis@${digest}`),
    event('other', 'proxy', 'proxy:missing'),
    event('app', 'app', 'shop:1', 'embedded://shop:1'),
    event('observer', 'observer', 'node:26'),
    event('other', 'rkc-reaper-x', 'node:26'),
  ];
  expect(imagesUnderTest(events, true)).toEqual(['proxy:missing', `redis:8@${digest}`]);
  expect(imagesUnderTest(events, false)).toContain('shop:1');
});

test('a digest follows the manifests, but not the run, a password or our own objects', () => {
  const digests = (runId: string, password: string, timeoutMs: number) => {
    const annotations = { 'checksum/secret': `of ${runId.length}`, run: runId };
    const objects = [
      object('ConfigMap', 'redis', { data: { conf: `${password} ${timeoutMs}`, annotations } }),
      ...[object('Secret', 'redis'), object('Service', 'rkc-observer')],
      object('Deployment', 'hit-counter'),
    ];
    const setup = { objects, app: { service: 'hit-counter-lb', own: true } };
    return manifestDigests(setup, runId, (text) => text.replaceAll(password, 'hidden'));
  };
  const first = digests('r1', 'swordfish', 5000);
  expect(first.map((one) => one.object)).toEqual(['ConfigMap/redis']);
  expect(digests('r22', 'hunter', 5000)).toEqual(first);
  expect(digests('r1', 'swordfish', 9000)).not.toEqual(first);
});

test('only stalls between a fault and its recovery count', () => {
  const events = [1, 2, 3, 4, 5, 6, 7, 8].map(
    (second) =>
      ({ kind: 'host', atUs: second * 1e6, loopLagMs: second <= 3 ? 900 : 0 }) as RunEvent,
  );
  expect(stalledShare(events, [faultOf({ injectedMs: 2000, firstOkMs: 6000 })])).toBe(0.25);
  expect(stalledShare(events, [])).toBe(0);
});
