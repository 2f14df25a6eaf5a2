import { describe, expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { upgradeRules } from '../../../src/lint/rules/upgrade.ts';
import { mounts, objectsWith, type Parts } from './build.ts';

/** Goal: lint and plan name what breaks between two releases that are each sound. */

type Change = readonly [before: Parts, after: Parts];

const images = (from: string, to: string, parts: Parts = {}): Change => [
  { ...parts, container: { ...parts.container, image: from } },
  { ...parts, container: { ...parts.container, image: to } },
];
const noClaim = { container: { volumeMounts: [mounts[0]] } };
const hidden = { script: ['exec redis-server /conf/redis.conf $EXTRA_FLAGS'] };
const cluster = (replicas: number, more: Parts = {}): Parts => ({
  conf: ['cluster-enabled yes'],
  replicas,
  ...more,
});
const aof = (before: Parts): Change => [
  before,
  { ...before, conf: [...(before.conf ?? []), 'appendonly yes'] },
];

const cases: Readonly<Record<string, { wrong: Change[]; right: Change[] }>> = {
  'older-server-on-newer-data': {
    wrong: [
      images('redis:7.4', 'redis:7.0'),
      images('redis:8', 'redis:7.2.5-alpine'),
      images('redis:8.6', 'redis:8.4'),
      images('redis:7.4', 'valkey/valkey:9.0'),
      images('valkey/valkey:9.0', 'redis:8.8'),
      images('valkey/valkey:9.0', 'valkey/valkey:8'),
      images('redis:7.4', 'redis:7.0', hidden),
      images('redis:7.4', 'redis:7.0', cluster(6, noClaim)),
    ],
    right: [
      images('redis:7.0', 'redis:7.4'),
      images('redis:8.2', 'redis:7.4'),
      images('redis:6.2', 'redis:5.0'),
      images('redis:7.2', 'valkey/valkey:9.0'),
      images('redis:7', 'redis:7.0'),
      images('redis:8.8', 'redis:8'),
      images('redis:8.8', 'redis:latest'),
      images('redis:7.4', 'redis:7.0', noClaim),
      images('redis:7.4', 'redis:7.0', { conf: ['save ""'] }),
      images('redis:7.4', 'redis:7.0', { conf: ['appendonly yes', 'aof-use-rdb-preamble no'] }),
    ],
  },
  'scale-in-drops-slots': {
    wrong: [
      [cluster(8), cluster(6)],
      [cluster(6), cluster(6, { workload: { ordinals: { start: 1 } } })],
    ],
    right: [
      [cluster(6), cluster(8)],
      [{ replicas: 3 }, { replicas: 2 }],
      [cluster(8), cluster(6, { files: { 'stop.sh': 'redis-cli --cluster reshard "$SELF"' } })],
    ],
  },
  'appendonly-switched-on': {
    wrong: [aof({}), aof({ conf: ['appendonly no', 'save 60 1'] })],
    right: [
      aof({ conf: ['appendonly yes'] }),
      aof({ conf: ['save ""'] }),
      aof({ conf: ['replicaof main 6379'] }),
      aof(noClaim),
      aof(hidden),
      aof({ files: { 'before.sh': 'redis-cli config set appendonly yes' } }),
    ],
  },
};

function found([before, after]: Change, id: string) {
  const { findings } = lintObjects(objectsWith(after), { previous: objectsWith(before) });
  return findings.filter((one) => one.id === id);
}

test('each rule about two releases has its cases', () => {
  expect(upgradeRules.map(({ id }) => id)).toEqual(Object.keys(cases));
});

describe.each(Object.entries(cases))('%s', (id, { wrong, right }) => {
  const numbered = (changes: Change[]) => changes.map((change, index) => ({ change, index }));

  test.each(numbered(wrong))('fires on wrong change $index, and on neither release', ({
    change,
  }) => {
    expect(found(change, id)).toHaveLength(1);
    expect(change.flatMap((parts) => found([parts, parts], id))).toEqual([]);
  });

  test.each(numbered(right))('is silent on right change $index', ({ change }) => {
    expect(found(change, id)).toEqual([]);
  });
});

test('an older server is an error only where it surely finds the newer files', () => {
  const severity = (parts: Parts) =>
    found(images('redis:7.4', 'redis:7.0', parts), 'older-server-on-newer-data')[0]?.severity;
  expect([severity({}), severity(hidden)]).toEqual(['error', 'warning']);
});
