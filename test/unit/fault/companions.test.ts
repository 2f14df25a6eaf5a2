import { expect, test } from 'vitest';
import { worldAt } from '../../../src/checker/run-index.ts';
import { findFault } from '../../../src/fault/catalogue.ts';
import { randomOfFault } from '../../../src/fault/draw.ts';
import type { FaultName } from '../../../src/model/fault.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { recordedFault } from '../run/fault/recorded-fault.ts';

/** Three servers with a Sentinel each, and the Sentinels arbiter-0 and arbiter-1. */
const { events } = recordedFault('control-lone-sentinels');
const before = worldAt(events, events.find(({ kind }) => kind === 'fault')?.atUs ?? 0);
/** Each pod is on the node of its ordinal. */
const pods = new Map(
  [...before.pods].map(([uid, one]) => [
    uid,
    { ...one, pod: { ...one.pod, nodeName: one.pod.name.slice(-1) } },
  ]),
);
const servers = ['redis-0', 'redis-1', 'redis-2'];

test.each<[FaultName, object, unknown[]]>([
  ['sentinel-delete', {}, [expect.stringMatching(/^arbiter-/)]],
  ['rolling-restart', {}, [...servers, 'arbiter-0', 'arbiter-1']],
  ['rolling-restart', { updateStrategy: { type: 'OnDelete' } }, servers],
  ['image-upgrade', {}, servers],
  ['node-drain', {}, ['redis-0', 'arbiter-0']],
])('the targets of %s, where the Sentinels have the spec %j', (name, spec, expected) => {
  const targets = findFault(name).choose({
    topology: topologyOf('sentinel'),
    world: { ...before, pods },
    proxy: null,
    companions: [
      { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'arbiter' }, spec },
    ],
    key: 'hits',
    target: null,
    number: 1,
    turn: 1,
    random: randomOfFault(7, 1),
    recordDraw() {},
  });
  expect(targets.map(({ pod }) => pod)).toEqual(expected);
});
