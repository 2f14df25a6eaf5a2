import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ownImage } from '../../src/kube/images.ts';
import { findLab } from './lab.ts';

/**
 * Goal: the image for machines without Node holds a program that works. Method: the package as it is
 * released, built into an image by the shipped Dockerfile, and its program run as its own user.
 */
const root = join(import.meta.dirname, '..', '..');
const { missing } = findLab();
if (missing !== null) console.log(`skipped: the image: ${missing}`);

describe.skipIf(missing !== null)('the image', { tags: 'nightly' }, () => {
  const tag = `rkc-image-test:${process.pid}`;
  let dir: string;
  const run = (program: string, ...args: string[]) =>
    spawnSync(program, args, { cwd: root, encoding: 'utf8', timeout: 240_000 });

  beforeAll(() => {
    dir = mkdtempSync(join(tmpdir(), 'rkc-image-'));
    const packed = run('npm', 'pack', '--ignore-scripts', '--pack-destination', dir);
    expect(packed.status, packed.stderr).toBe(0);
    copyFileSync(join(root, 'Dockerfile'), join(dir, 'Dockerfile'));
    // A machine without a registry has only the image of the tool's pods.
    const isLocal = run('docker', 'image', 'inspect', ownImage).status === 0;
    const base = isLocal ? ['--build-arg', `BASE=${ownImage}`] : [];
    const built = run('docker', 'build', ...base, '--tag', tag, dir);
    expect(built.status, built.stderr).toBe(0);
  });
  afterAll(() => {
    run('docker', 'image', 'rm', '--force', tag);
    rmSync(dir, { recursive: true, force: true });
  });

  test('plans a run with the manifests that it brings, as a user without rights', () => {
    const version = run('docker', 'run', '--rm', tag, '--version');
    expect(version).toMatchObject({ status: 0, stderr: '' });
    expect(version.stdout).toMatch(/^\d+\.\d+\.\d+/);
    const planned = run('docker', 'run', '--rm', tag, 'plan', '--provider', 'kind', '--seed', '5');
    expect(planned.status, planned.stderr).toBe(0);
    expect(planned.stdout).toContain('StatefulSet/redis-cluster');
    const user = run('docker', 'run', '--rm', '--entrypoint', 'id', tag, '-u');
    expect(user.stdout.trim()).toBe('1000');
  });
});
