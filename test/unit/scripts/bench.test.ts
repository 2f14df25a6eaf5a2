import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { benchmarks } from '../../../scripts/bench.cjs';
import { root } from '../../support/tool-program.ts';

const bench = (...args: string[]) =>
  spawnSync(process.execPath, [join(root, 'scripts/bench.cjs'), ...args], { encoding: 'utf8' });

test('every benchmark has a file and a row in bench/README.md', () => {
  const page = readFileSync(join(root, 'bench/README.md'), 'utf8');
  const rows = [...page.matchAll(/^\| `([a-z-]+)/gm)].map(([, name]) => name);
  expect(rows.sort()).toEqual(Object.keys(benchmarks));
  const files = Object.values(benchmarks);
  expect(files.filter((file) => !existsSync(join(root, 'bench', file)))).toEqual([]);
});

test.each([[[]], [['release']], [['constructor']]])('the arguments %j list the names', (args) => {
  const { status, stderr } = bench(...args);
  expect(status).toBe(64);
  expect(stderr).toContain('name one of: chart, check, checker');
});
