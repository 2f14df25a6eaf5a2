import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildApi, buildEntries, buildPod } from '../../scripts/build.ts';

const committed = join(import.meta.dirname, '..', '..', 'dist');

test('dist/ is what `npm run bundle` makes', async () => {
  const built = mkdtempSync(join(tmpdir(), 'rkc-dist-'));
  onTestFinished(() => rmSync(built, { recursive: true, force: true }));
  await Promise.all([buildPod(built), buildEntries(built), buildApi(built)]);

  expect(readdirSync(committed).sort()).toEqual(readdirSync(built).sort());
  const stale = readdirSync(built).filter(
    (name) => !readFileSync(join(committed, name)).equals(readFileSync(join(built, name))),
  );
  expect(stale).toEqual([]);
});
