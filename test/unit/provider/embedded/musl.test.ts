import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { matchImage } from '../../../../src/provider/embedded/agent/image/image-match.ts';
import { muslPrograms } from '../../../../src/provider/embedded/agent/image/musl.ts';
import { programsFor } from '../../../../src/provider/embedded/agent/image/programs.ts';

describe.skipIf(process.platform !== 'linux')("Alpine's regular expressions", () => {
  const folder = mkdtempSync(join(tmpdir(), 'musl-'));
  const programs = muslPrograms();
  for (const [name, { file }] of Object.entries(programs)) symlinkSync(file, join(folder, name));
  afterAll(() => rmSync(folder, { recursive: true }));

  const input = 'db-12\ndb-d\ndb-\\d\n';
  test.each([
    ['grep', ['-E', String.raw`^db-\d{1,}$`], 'db-12\n'],
    ['grep', [String.raw`^[[:alpha:]]b-\d\d`], 'db-12\n'],
    ['grep', [String.raw`b-\D$`], 'db-d\n'],
    ['sed', ['-nE', String.raw`s/db-(\d+)/\1/p`], '12\n'],
    ['grep', [String.raw`b-\\d`], 'db-\\d\n'],
    ['grep', [String.raw`b-[\d]$`], 'db-d\n'],
    ['grep', ['-cF', String.raw`\d`], '1\n'],
    ['grep', ['-c', ''], '3\n'],
  ])('%s %j', (name, words, expected) => {
    const script = programs[name]?.script.replaceAll('/usr/local/libexec/image', folder) ?? '';
    const result = spawnSync('sh', ['-c', script, name, ...words], { input, encoding: 'utf8' });
    expect(result.stdout, result.stderr).toBe(expected);
  });

  test.each([
    ['alpine:3.20', true],
    ['busybox:musl', true],
    ['busybox:1.36', false],
    ['debian:12', false],
  ])('%s has them: %s', async (image, expected) => {
    const match = matchImage(image);
    const found = match && (await programsFor(match, false));
    expect(typeof found === 'object' && found !== null && 'grep' in found.files).toBe(expected);
  });
});
