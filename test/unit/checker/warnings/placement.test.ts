import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { indexEvidence } from '../../../../src/checker/index-evidence.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import { explained, failed } from '../causes/build-context.ts';
import { scriptRun } from '../script.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';

/**
 * The evidence with pod N on the node with the Nth letter of `nodes`, in the zone with the Nth
 * letter of `zones`. In the scripted cluster, redis-3 to redis-5 replicate redis-0 to redis-2.
 */
function placed(evidence: Evidence, nodes: string, zones = '', workers = new Set(nodes).size) {
  const events = evidence.events.map((event): RunEvent => {
    if (event.kind !== 'pod' || event.part !== 'redis') return event;
    const nodeName = nodes[Number(event.pod.name.at(-1))] ?? null;
    return { ...event, pod: { ...event.pod, nodeName } };
  });
  const placement: RunEvent = {
    atUs: (events.find(({ kind }) => kind === 'fault')?.atUs ?? 0) - 1000,
    kind: 'placement',
    pairedBy: 'set-up',
    available: { node: workers, zone: new Set(zones).size },
    nodes: [...zones].map((zone, index) => ({ name: nodes[index] ?? '', zone })),
  };
  return { ...evidence, events: [...events, placement] };
}

const warned = (evidence: Evidence) =>
  Object.fromEntries(
    evaluate(evidence)
      .warnings.filter(({ id }) => id.endsWith('-not-spread'))
      .map(({ id, evidence: lines }) => [id, lines]),
  );

describe('placement warnings', () => {
  test.each([
    ['abcbca', ''],
    ['abcdef', 'xyzyzx'],
    ['abcdef', 'xxxxxx'],
    ['aaaaaa', ''],
  ])('are not raised for nodes %s in zones %s', (nodes, zones) => {
    expect(warned(placed(scriptRun(), nodes, zones))).toEqual({});
  });

  test('name a shard on one node once, although that is in one zone too', () => {
    expect(warned(placed(scriptRun(), 'abcacb', 'xyzxzy'))).toEqual({
      'shard-not-spread': ['node a holds all of shard 0-5460 (redis-0, redis-3)'],
    });
  });

  test('name a shard in one zone', () => {
    expect(warned(placed(scriptRun(), 'abcdef', 'xyzxzy'))).toEqual({
      'shard-not-spread': ['zone x holds all of shard 0-5460 (redis-0, redis-3)'],
    });
  });

  test('name a majority of the masters', () => {
    expect(warned(placed(scriptRun(), 'aabbcc'))).toEqual({
      'masters-not-spread': ['node a holds 2 of 3 masters (redis-0, redis-1)'],
    });
  });

  test('count nodes that the set-up does not use', () => {
    expect(Object.keys(warned(placed(scriptRun(), 'aaaaaa', '', 3)))).toEqual([
      'shard-not-spread',
      'masters-not-spread',
    ]);
  });

  test('name Sentinels that an election cannot do without', () => {
    const sentinel = evidenceOf(storedRun('sentinel'));
    expect(warned(placed(sentinel, 'abc'))).toEqual({});
    expect(warned(placed(sentinel, 'abc', 'xyx'))).toEqual({
      'sentinels-not-spread': [expect.stringContaining('zone x holds 2 of the 3 Sentinels')],
    });
  });
});

describe('the cause of a missing promotion', () => {
  const causeAfter = (name: FaultName, evidence: Evidence) => {
    const [fault] = indexEvidence(evidence).faults;
    if (!fault) throw new Error('the evidence has no fault');
    const finding = failed('promotion');
    return explained(finding, { fault: { ...fault, name }, findings: [finding] }).cause?.id;
  };

  test.each<[FaultName, string, string, string | undefined]>([
    ['node-stop', 'abcabc', '', 'shard-on-one-node'],
    ['zone-outage', 'abcabc', 'xyzxyz', 'shard-on-one-node'],
    ['zone-outage', 'abcdef', 'xyzxyz', 'shard-in-one-zone'],
    ['node-stop', 'abcdef', 'xyzxyz', undefined],
    ['node-stop', 'abcbca', '', undefined],
    ['node-stop', 'abcdbc', '', undefined],
    ['master-delete', 'abcabc', '', undefined],
  ])('after %s with nodes %s in zones %s is %s', (name, nodes, zones, cause) => {
    expect(causeAfter(name, placed(scriptRun(), nodes, zones))).toBe(cause);
  });

  test('is the Sentinels that shared the lost zone', () => {
    const sentinel = evidenceOf(storedRun('sentinel'));
    expect(causeAfter('zone-outage', placed(sentinel, 'abc', 'xxy'))).toBe(
      'sentinels-lost-together',
    );
    expect(causeAfter('zone-outage', placed(sentinel, 'abc', 'xyz'))).toBeUndefined();
  });
});
