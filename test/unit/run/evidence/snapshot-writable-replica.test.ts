import { expect, test } from 'vitest';
import { isWritableReplica } from '../../../../src/run/evidence/snapshot.ts';

test.each<[string | null, boolean]>([
  ['role:slave\r\nslave_read_only:0\r\ncluster_enabled:0\r\n', true],
  ['role:slave\r\nslave_read_only:1\r\ncluster_enabled:0\r\n', false],
  ['role:slave\r\nslave_read_only:0\r\ncluster_enabled:1\r\n', false],
  ['role:master\r\ncluster_enabled:0\r\n', false],
  [null, false],
])('INFO %j is that of a replica that takes writes: %s', (info, expected) => {
  expect(isWritableReplica(info)).toBe(expected);
});
