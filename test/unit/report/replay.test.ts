import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { formatPlan } from '../../../src/plan/format.ts';
import { replayOf } from '../../../src/report/replay.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { folderOf } from '../kube/manifest-files.ts';

/** Goal: the printed command, read by a shell in the run's folder, asks for the same plan. */

async function planOf(argv: readonly string[], folder = '.') {
  const invocation = parseArguments(argv);
  if (invocation.command !== 'run') throw new Error(`not a run: ${argv.join(' ')}`);
  const { planPath, flags } = invocation;
  return planFrom(planPath && resolve(folder, planPath), flags, 'auto');
}

test.each([
  ['report', ''],
  ["out/it's $HOME; a `b`", '--manifests k8s --manifests *.yaml --green-within 1m30s'],
  ['-odd', '--hold none --beside process-kill --failovers 3'],
  ['report', '--provider kubeconfig --allow-context prod --namespace shop --assert-only'],
  ['report', '--provider kubeconfig --allow-context prod --namespace shop --existing'],
  ['report', '--provider embedded --topology sentinel --minutes 5'],
  ['report', '--provider kind --fault node-stop --nodes 7'],
  ['report', '--chart c --values v.yaml --set a=1 --assert-only'],
])('replays a run in %s with flags "%s", and keeps its report', async (reportDir, flags) => {
  const folder = await folderOf({});
  const words = flags.split(' ').filter(Boolean);
  const plan = await planOf(['run', `--report-dir=${reportDir}`, ...words]);
  mkdirSync(join(folder, reportDir), { recursive: true });
  writeFileSync(join(folder, reportDir, 'plan.yaml'), formatPlan(plan));

  const script = `printf '%s\\n' ${replayOf(plan).command}`;
  const [, ...argv] = execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trim().split('\n');
  const again = await planOf(argv, folder);
  expect(formatPlan({ ...again, reportDir })).toBe(formatPlan(plan));
  expect(resolve(folder, again.reportDir)).toBe(`${join(folder, reportDir)}-replay`);
});

test('says where it works, and what the stored plan lacks', async () => {
  expect(replayOf(await planOf(['run'])).where).toBe('in the folder where this run was started');
  expect(replayOf(await planOf(['run', '--manifests', '-'])).where).toContain('on standard input');
  expect(replayOf(await planOf(['run', '--manifests', '/dev/fd/63'])).where).toContain('each pipe');
  const hidden = await planOf(['run', '--chart', 'c', '--set', 'password=***']);
  expect(replayOf(hidden).where).toContain('hidden values');
});
