import { expect, test } from 'vitest';
import { doesNotFit, limitsOf } from '../../../src/expectations/capacity.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { objectsWith, shell } from './build.ts';

const mib = 2 ** 20;

/** The `--data` of each confirming command, MiB by rule. A `maxmemory` of 0 is none. */
function sizesFor(maxmemoryMib: number, limitMib: number): Record<string, number> {
  const objects = objectsWith({
    conf: [`maxmemory ${maxmemoryMib}mb`],
    sentinel: ['sentinel monitor main redis-0.redis 6379 2'],
    replicas: 3,
    container: {
      livenessProbe: shell('redis-cli ping | grep -q PONG'),
      resources: { limits: { memory: `${limitMib}Mi` } },
    },
  });
  return Object.fromEntries(
    lintObjects(objects).findings.flatMap(({ id, confirm }) => {
      const [, number, unit] = /--data (\d+)([MG])i/.exec(confirm) ?? [];
      return number ? [[id, Number(number) * (unit === 'G' ? 1024 : 1)]] : [];
    }),
  );
}

test.each([
  [16, 18],
  [64, 64],
  [900, 1024],
  [0, 32],
  [0, 512],
])('with maxmemory %i MiB and a limit of %i MiB, a run admits every size', (max, limit) => {
  const empty = {
    server: { pod: 'redis-0', uid: '', address: '' },
    master: true,
    usedBytes: 2.5 * mib,
    residentBytes: 10 * mib,
    maxmemoryBytes: max * mib,
    containerBytes: limit * mib,
    machineBytes: 0,
    evictedKeys: 0,
  };
  const sizes = Object.values(sizesFor(max, limit));
  const refusals = sizes.map((size) => doesNotFit(limitsOf(empty, false), size * mib));
  expect(sizes.length).toBeGreaterThanOrEqual(3);
  expect(refusals).toEqual(sizes.map(() => null));
});

test('a server with room gets the full sizes, as far as a hosted runner holds them', () => {
  expect(sizesFor(4000, 4096)).toEqual({
    'claim-too-small': 32,
    'liveness-kills-loading': 1024,
    'ready-before-sync': 256,
    'no-room-for-fork': 256,
  });
});
