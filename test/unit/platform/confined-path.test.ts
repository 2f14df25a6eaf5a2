import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { confinedPath } from '../../../src/platform/confined-path.ts';

const top = mkdtempSync(join(tmpdir(), 'rkc-confined-'));
const root = join(top, 'repo');
mkdirSync(join(root, 'k8s'), { recursive: true });
mkdirSync(join(top, 'repo-other', 'deep'), { recursive: true });
writeFileSync(join(root, 'k8s', 'redis.yaml'), '');
symlinkSync('k8s', join(root, 'inner'));
symlinkSync('../repo-other/deep', join(root, 'outer'));
symlinkSync('../missing', join(root, 'dangling'));
symlinkSync('.git/config', join(root, 'config'));
symlinkSync('loop', join(root, 'loop'));
symlinkSync('repo', join(top, 'alias'));
afterAll(() => rmSync(top, { recursive: true }));

describe('confinedPath', () => {
  it.each([
    ['k8s/redis.yaml', 'k8s/redis.yaml'],
    ['k8s/../k8s/missing.yaml', 'k8s/missing.yaml'],
    ['inner/redis.yaml', 'inner/redis.yaml'],
    ['..values.yaml', '..values.yaml'],
    ['k8s/..', '.'],
  ])('keeps %s', (path, expected) => {
    expect(confinedPath(root, path)).toBe(expected);
    expect(confinedPath(root, join(root, path))).toBe(expected);
    expect(confinedPath(join(top, 'alias'), path)).toBe(expected);
  });

  it.each([
    '../repo-other',
    'outer/values.yaml',
    'outer/../values.yaml',
    'dangling',
    'loop',
    '.git/config',
    'config',
    'a\0b',
  ])('refuses %j', (path) => {
    expect(confinedPath(root, path)).toBeNull();
  });

  it('refuses an absolute path elsewhere', () => {
    expect(confinedPath(root, join(top, 'repo-other'))).toBeNull();
  });
});
