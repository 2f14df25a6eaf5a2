import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readChartArchive } from '../../../src/kube/helm/chart-archive.ts';

test.each([
  ['ustar', 98, true],
  ['pax', 150, false],
  ['gnu', 150, false],
])('reads a long path in the format %s', (format, length, isPlain) => {
  const cwd = mkdtempSync(join(tmpdir(), 'rkc-archive-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const path = `chart/${'a'.repeat(length)}`;
  mkdirSync(join(cwd, 'chart'));
  writeFileSync(join(cwd, path), 'text');
  const archive = execFileSync('tar', [`--format=${format}`, '-czf', '-', 'chart'], { cwd });
  expect(readChartArchive(archive)).toEqual({ files: [[path, Buffer.from('text')]], isPlain });
});
