import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { fix } from '../../../src/fix/fix.ts';
import { lint } from '../../../src/lint/lint.ts';
import type { LintResult } from '../../../src/lint/result.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import type { Design } from '../../support/variations/bases.ts';
import { designOf, drawVariation } from '../../support/variations/draw.ts';
import { writeSource } from '../../support/variations/folder.ts';

/**
 * Goal: in every form of source a patch applies, its findings go, none comes, and nothing is left
 * for a second patch.
 * Method: seeded variations whose storage is broken. FIX_SEEDS sets how many each form gets.
 */

const count = Number(process.env.FIX_SEEDS ?? 3);
const has = async (program: string) => (await findOnPath(program, process.env)) !== null;

const sources = [
  { form: 'manifests', firstSeed: 1000, design: {}, canRender: true },
  {
    form: 'a kustomization',
    firstSeed: 2000,
    design: { isKustomized: true },
    canRender: (await has('kustomize')) || (await has('kubectl')),
  },
  {
    form: 'a chart',
    firstSeed: 3000,
    design: { release: 'made-up' },
    canRender: await has('helm'),
  },
] as const;

function brokenDesign(seed: number): Design {
  const { release: _, isKustomized: __, ...design } = designOf(drawVariation(seed));
  // Without DNS names a cluster cannot regroup, which lint says only once nodes.conf is kept.
  const named = design.topology === 'cluster' && { headlessSuffix: 'nodes' };
  return { ...named, ...design, storage: seed % 2 === 0 ? 'empty-dir' : 'unused-claim' };
}

const idsOf = ({ findings }: LintResult) => findings.map(({ id }) => id);
const hiddenIn = ({ servers }: LintResult) =>
  servers.filter(({ settingsHidden }) => settingsHidden).length;

describe.each(sources)('the patch for $form', ({ firstSeed, design: form, canRender }) => {
  const seeds = Array.from({ length: count }, (_, at) => firstSeed + at);
  test.skipIf(!canRender).each(seeds)('holds for seed %i', { timeout: 300_000 }, async (seed) => {
    const root = mkdtempSync(join(tmpdir(), 'rkc-fix-property-'));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    const git = (...args: string[]) => execFileSync('git', args, { cwd: root, stdio: 'pipe' });
    git('init');
    const design: Design = { ...brokenDesign(seed), ...form };
    const dir = join(root, 'redis');
    writeSource(design, dir);
    const source = design.release
      ? { chart: dir, releaseName: design.release }
      : { manifests: dir };
    const flags = { values: { ...source, reportDir: join(root, 'report') }, origins: {} };
    const fixed = () =>
      fix(
        { planPath: null, flags, lintOnly: true, write: false, only: null },
        { progress: { say() {} }, signal: new AbortController().signal },
      );

    const before = await lint(null, flags);
    const { patch, changes, left } = await fixed();
    expect(left.filter(({ severity }) => severity === 'error')).toEqual([]);
    if (patch === null) throw new Error(`no patch for [${idsOf(before)}]`);
    expect(patch.diff).not.toContain('made-up');
    git('apply', patch.path);

    const after = await lint(null, flags);
    const corrected = changes.flatMap(({ findings }) => findings.map(({ id }) => id));
    expect(
      idsOf(after).filter((id) => corrected.includes(id) || !idsOf(before).includes(id)),
    ).toEqual([]);
    expect(hiddenIn(after)).toBe(hiddenIn(before));
    expect((await fixed()).patch).toBeNull();
  });
});
