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
  expect(found(on(image, 'shutdown-timeout 10'))).toMatchObject([
    { severity, message: expect.stringContaining('version 7.0 knows it') },
  ]);
});

test('a sure mistake is reported before a doubtful one', () => {
  expect(found(on('redis:6.2', 'shutdown-timeout 10', 'made-up 1'))).toMatchObject([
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
