import { expect, test } from 'vitest';
import type { CauseId } from '../../../../src/checker/causes/catalogue.ts';
import { type FixContext, fixOf } from '../../../../src/checker/fixes/fix.ts';
import type { Anchor, AnchoredPlace } from '../../../../src/model/event/places.ts';
import { adviceOf } from '../causes/build-context.ts';

const plain: FixContext = {
  hasPassword: false,
  hasJobs: false,
  topologyVariant: null,
  places: [],
  victimWorkloads: [],
};
const at = (anchor: Anchor, workload: string, line: number): AnchoredPlace => ({
  anchor,
  workload,
  place: { object: 'ConfigMap redis', file: 'redis.yaml', line },
});
const lineOf = (id: CauseId, change: Partial<FixContext>) =>
  fixOf(adviceOf(id), { ...plain, ...change }).place?.line;

test('evidence without places gives the fix without one', () => {
  expect(fixOf(adviceOf('replica-priority-zero'), plain)).toEqual({
    summary: 'Give at least one replica a replica-priority above 0',
    snippet: { language: 'redis.conf', text: 'replica-priority 100' },
  });
});

test('the line of a setting wins over its file, also when two workloads share it', () => {
  const places = ['a', 'b'].flatMap((name) => [
    at('server-config', name, 5),
    at('setting replica-priority', name, 9),
  ]);
  expect(lineOf('replica-priority-zero', { places })).toBe(9);
});

test('of two different lines neither is named, not even that of the victim', () => {
  const places = [
    at('setting replica-priority', 'a', 9),
    at('setting replica-priority', 'b', 19),
    at('server-config', 'a', 5),
    at('server-config', 'b', 5),
  ];
  expect(lineOf('replica-priority-zero', { places, victimWorkloads: ['a'] })).toBe(5);
});

test("a defect that shows in the victim is placed in the victim's workload", () => {
  const places = [at('server-workload', 'a', 1), at('server-workload', 'b', 50)];
  expect(lineOf('nodes-conf-lost', { places, victimWorkloads: ['b'] })).toBe(50);
  expect(lineOf('nodes-conf-lost', { places })).toBeUndefined();
});

test('the snippet fits the topology and the password', () => {
  const textOf = (id: CauseId, change: Partial<FixContext>) =>
    fixOf(adviceOf(id), { ...plain, ...change }).snippet?.text;
  expect(textOf('slow-failure-detection', { topologyVariant: 'inCluster' })).toContain(
    'cluster-node-timeout',
  );
  expect(
    textOf('slow-failure-detection', { topologyVariant: 'withSentinels', hasPassword: true }),
  ).toContain('down-after-milliseconds');
  expect(textOf('replica-cannot-sync', { hasPassword: true })).toContain('masterauth');
  expect(textOf('replica-cannot-sync', {})).not.toContain('masterauth');
});
