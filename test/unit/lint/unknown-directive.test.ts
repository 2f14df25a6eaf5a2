import { expect, test } from 'vitest';
import { positionOf } from '../../../src/kube/manifest-source.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { manifestText, objectsWith, type Parts } from './build.ts';

/** Goal: the finding has its line and its severity. */

const on = (image: string, ...conf: string[]): Parts => ({ conf, container: { image } });

const found = (parts: Parts) =>
  lintObjects(objectsWith(parts), {
    locate: ({ object, path, line }) => positionOf(object, path, line),
  }).findings.filter(({ id }) => id === 'unknown-directive');

test('an unknown line in the file of a Redis 6.2 Sentinel is an error at that line', () => {
  const script = [
    'cat > /tmp/sentinel.conf << EOF',
    'sentinel monitor main 10.0.0.1 6379 2',
    'sentinel_link_buffer_size S3CR3T',
    'EOF',
    'exec redis-sentinel /tmp/sentinel.conf',
  ];
  const parts = { script, container: { image: 'redis:6.2.14' } };
  const line =
    manifestText(parts)
      .split('\n')
      .findIndex((one) => one.includes('S3CR3T')) + 1;
  const findings = found(parts);
  expect(findings).toMatchObject([
    {
      severity: 'error',
      message:
        'the Sentinel exits at its start: Redis 6.2 does not know the directive sentinel_link_buffer_size',
      fix: { place: { line } },
    },
  ]);
  expect(JSON.stringify(findings)).not.toContain('S3CR3T');
});

test.each([
  ['redis:6.2.6', 'error'],
  ['redis:6.2.99', 'warning'],
  ['redis:6.2', 'warning'],
])('a directive of a later version on %s has the severity %s', (image, severity) => {
  expect(found(on(image, 'aof-disable-auto-gc no'))).toMatchObject([
    { severity, message: expect.stringContaining('version 7.0 knows it') },
  ]);
});

test.each([
  ['valkey/valkey:8.1.1', 'shutdown-on-sigterm failover', '; version 9.0 knows it'],
  ['valkey/valkey:8', 'shutdown-on-sigterm failover', '; version 9.0 knows it'],
  ['redis:8.8', 'shutdown-on-sigterm failover', ''],
  ['redis:8.2', 'maxmemory-policy allkeys-lrm', '; version 8.6 knows it'],
  ['redis:7', 'maxmemory-policy ALLKEYS-LRM', '; version 8.6 knows it'],
  ['redis:7.0', 'loglevel nothing', '; version 7.2 knows it'],
])('%s surely exits at the value in %s', (image, line, hint) => {
  const [finding, another] = found(on(image, line));
  expect(finding?.severity).toBe('error');
  expect(finding?.message.split('does not know the directive ')[1]).toBe(line.toLowerCase() + hint);
  expect(another).toBeUndefined();
});

test.each([
  ['redis:6.2', 'shutdown-timeout 10'],
  ['redis:6', 'shutdown-timeout 10'],
  ['redis:7', 'lookahead 8'],
  ['valkey/valkey:8.0', 'import-mode no'],
])('%s surely exits at %s, whose release is known', (image, line) => {
  expect(found(on(image, line))).toMatchObject([{ severity: 'error' }]);
});

test.each([
  ['valkey/valkey:9.0', 'shutdown-on-sigterm failover'],
  ['valkey/valkey:8.1', 'shutdown-on-sigterm nosave'],
  ['redis:8', 'maxmemory-policy allkeys-lrm'],
  ['redis:7', 'loglevel nothing'],
  ['valkey/valkey', 'maxmemory-policy allkeys-lrm'],
  ['example.org/team/redis:7.0.1', 'loglevel nothing'],
  // Redis has these options of Valkey too.
  ['redis:8.8', 'prefetch-batch-max-size 16'],
  ['redis:8.4', 'prefetch-batch-max-size 16'],
  ['redis:7', 'cluster-ping-interval 100'],
])('%s may take %s', (image, line) => {
  expect(found(on(image, line))).toEqual([]);
});

test.each(['redis:4.0.2', 'redis:6.0'])('a Sentinel of %s exits at resolve-hostnames', (image) => {
  const script = [
    "echo 'sentinel resolve-hostnames yes' > /tmp/sentinel.conf",
    'exec redis-sentinel /tmp/sentinel.conf',
  ];
  expect(found({ script, container: { image } })).toMatchObject([{ severity: 'error' }]);
});

test('a sure mistake is reported before a doubtful one', () => {
  expect(found(on('redis:6.2', 'aof-disable-auto-gc no', 'made-up 1'))).toMatchObject([
    { severity: 'error', message: expect.stringContaining('made-up') },
  ]);
});

test('a value that an equals sign joins to its name is an error, which omits the value', () => {
  const given = (...args: string[]) =>
    found({ container: { image: 'redis:7.4', command: ['redis-server'], args } });
  expect(given('--requirepass=tulip')).toMatchObject([
    {
      severity: 'error',
      message: expect.stringContaining('directive requirepass=; give the value'),
    },
  ]);
  expect(JSON.stringify(given('--requirepass=tulip'))).not.toContain('tulip');
  expect(given('--requirepass', 'save=tulip')).toEqual([]);
});

test.each(['tulip', 'no-tulip'])('the rest of a wrapped password is not shown: %s', (word) => {
  const findings = found(on('redis:7.4.2', 'requirepass red', `${word} garden`));
  expect(findings).toMatchObject([{ message: expect.stringContaining('in this line') }]);
  expect(JSON.stringify(findings)).not.toContain('tulip');
  const apart = found(on('redis:7.4.2', 'requirepass red', 'timeout 0', `${word} garden`));
  expect(apart).toMatchObject([{ message: expect.stringContaining(word) }]);
});
