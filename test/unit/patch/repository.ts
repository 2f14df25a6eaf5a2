import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { causes as catalogue } from '../../../src/checker/causes/catalogue.ts';
import { remedyOf } from '../../../src/checker/fixes/tailor.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import * as patchLint from '../../../src/lint/proposals.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import { patchFor } from '../../../src/patch/patch.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { prepareSetup } from '../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';

/** A git repository with these manifests, and the patch for a run of them. */
export async function patchedRepository(
  files: Readonly<Record<string, string>>,
  checks: readonly Finding[],
  flags: readonly string[] = [],
  duringRun: (root: string) => unknown = () => {},
) {
  const root = mkdtempSync(join(tmpdir(), 'rkc-patch-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (args: readonly string[], input = '') =>
    execFileSync('git', args, { cwd: root, env, input, stdio: 'pipe' });
  git(['init']);
  const names = Object.keys(files);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const read = () =>
    Object.fromEntries(names.map((name) => [name, readFileSync(join(root, name), 'utf8')]));
  const manifests = names.flatMap((name) => ['--manifests', join(root, name)]);
  const invocation = parseArguments(['run', '--provider', 'embedded', ...manifests, ...flags]);
  if (invocation.command !== 'run') throw new Error('no run');
  const plan = await planFrom(null, invocation.flags, 'auto');
  const where = { namespace: 'ns', clusterScoped: 'allow' } as const;
  const prepare = () => prepareSetup(plan, 'rtest', where);
  const startedAtMs = Date.now();
  const setup = await prepare();
  await duringRun(root);
  const before = read();
  const redact = redactor(secretsOf(setup.objects, [setup.password]));
  const servers = factsOfServers(setup);
  // Old recordings have no facts of the servers, so their fixes name no remedy.
  const withRemedy = (check: Finding): Finding => {
    const general = catalogue.find(({ id }) => id === check.cause?.id)?.fix;
    const hasSentinels = servers.some(({ kind }) => kind === 'sentinel');
    const advice = (hasSentinels && general?.withSentinels) || general;
    const remedy =
      advice &&
      remedyOf(advice, {
        servers,
        victimWorkloads: [],
        outageBudgetMs: plan.assert.outageBudgetMs,
      });
    return remedy && !check.fix?.remedy ? { ...check, fix: { summary: '', remedy } } : check;
  };
  const run = { plan, setup, where, redact, startedAtMs, checks: checks.map(withRemedy) };
  const patch = await patchFor(run, patchLint, new AbortController().signal);
  onTestFinished(() => patch?.draft.remove());
  expect(read()).toEqual(before);
  return {
    root,
    plan,
    setup,
    patch,
    /** The files after `git apply`. They are what a verification runs, and still valid. */
    async applied() {
      git(['apply'], patch?.diff);
      for (const { path, after } of patch?.draft.changes() ?? [])
        expect(readFileSync(join(root, path), 'utf8')).toBe(after);
      await prepare();
      return read();
    },
  };
}

export function failedFor(...causes: readonly string[]): readonly Finding[] {
  return causes.map((id) => ({
    id: 'data-kept',
    verdict: 'fail',
    expected: '',
    observed: '',
    evidence: [],
    cause: { id },
  }));
}
