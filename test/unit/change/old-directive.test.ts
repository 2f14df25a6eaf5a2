import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { checkChange } from '../../../src/api.ts';
import { manifestText } from '../lint/build.ts';

/** Goal: the required check blocks only the change that brings an unknown directive. */

beforeEach(() => {
  const [root, cwd] = [mkdtempSync(join(tmpdir(), 'old-directive-')), process.cwd()];
  for (const side of ['base', 'head']) mkdirSync(join(root, side));
  process.chdir(join(root, 'head'));
  return () => {
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  };
});

const on = (image: string, ...conf: string[]) => ({ conf, container: { image } });

test.each([
  [
    'leaves an old one alone',
    false,
    on('redis:7.2', 'made-up 1'),
    on('redis:7.2', 'made-up 1', 'hz 20'),
  ],
  [
    'adds a second one',
    true,
    on('redis:7.2', 'made-up 1'),
    on('redis:7.2', 'made-up 1', 'invented 1'),
  ],
  [
    'moves to a version that lacks one',
    true,
    on('redis:6.2', 'gopher-enabled no'),
    on('redis:7.0', 'gopher-enabled no'),
  ],
])('a change that %s is blocked: %s', async (_, isBlocked, base, head) => {
  for (const [side, parts] of Object.entries({ base, head }))
    writeFileSync(`../${side}/redis.yaml`, manifestText(parts));
  const { blocks, lint } = await checkChange({
    manifests: 'redis.yaml',
    base: '../base',
    lintOnly: true,
    failOn: 'error',
  });
  expect(lint?.findings.filter(({ id }) => id === 'unknown-directive')).toMatchObject([
    { blocks: isBlocked },
  ]);
  expect(blocks).toBe(isBlocked);
});

test.each([
  ['an old', false, ['acllog-max-le 5']],
  ['a new', true, []],
])('%s misspelt directive blocks: %s', async (_, isBlocked, old) => {
  writeFileSync('../base/redis.yaml', manifestText({ conf: old }));
  writeFileSync('redis.yaml', manifestText({ conf: ['acllog-max-le 5', 'hz 20'] }));
  const { blocks, lint } = await checkChange({
    manifests: 'redis.yaml',
    base: '../base',
    lintOnly: true,
    failOn: 'error',
  });
  expect(lint?.findings.map(({ id }) => id)).toContain('misspelt-directive');
  expect(blocks).toBe(isBlocked);
});
