/** Procedures that disrupt the tool itself in the middle of a run. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PhaseName } from '../../src/model/event/lifecycle.ts';
import { waitFor } from '../../src/platform/wait.ts';
import { runTool } from '../../test/support/run-tool.ts';
import { outcomeOf, type Procedure, reportOf, startRun } from './trial.ts';

/**
 * SIGKILL at the start of a phase, or after so many milliseconds. Expected: no process of the run is alive 2 s later,
 * and `clean` removes the rest.
 */
export function killAt(moment: PhaseName | number): Procedure {
  return async (context) => {
    const run = startRun(context);
    await (typeof moment === 'number' ? sleep(moment) : run.reached(moment));
    run.child.kill('SIGKILL');
    await sleep(2000);
    const survivors = run.survivors();
    const clean = await runTool(context.workspace, ['clean']);
    const expected = clean.exitCode === 0;
    const label = expected ? 'clean' : `exit ${clean.exitCode} of clean`;
    const left = [...survivors, ...(await run.leftovers())];
    return outcomeOf({ label, expected, output: clean.stdout + clean.stderr }, left);
  };
}

/**
 * Fills the report's file system, a tmpfs of 16 MB, at the start of a phase; mounting it needs root. Expected: exit 3
 * with a report that says `error`. In `dispose` all evidence is on disk already, so the verdict may stand.
 */
export function fillDiskAt(phase: PhaseName): Procedure {
  return async (context) => {
    const disk = join(context.workspace.dir, 'disk');
    mkdirSync(disk);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', disk], { timeout: 10_000 });
    try {
      const workspace = { ...context.workspace, reportDir: join(disk, 'report') };
      const run = startRun({ ...context, workspace });
      await run.reached(phase);
      try {
        writeFileSync(join(disk, 'filler'), Buffer.alloc(17 << 20, 1));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
      }
      const { exitCode, output } = await run.ended;
      await runTool(workspace, ['clean']);
      const verdict = reportOf(workspace)?.verdict;
      const expected =
        (exitCode === 3 && verdict === 'error') || (phase === 'dispose' && verdict === 'pass');
      return outcomeOf({ label: `exit ${exitCode}`, expected, output }, await run.leftovers());
    } finally {
      execFileSync('umount', ['-l', disk], { timeout: 10_000 });
    }
  };
}

const staticPod = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const movedAside = '/etc/kubernetes/kube-apiserver.yaml';
// The node image need not have pkill.
const signalApiServer = (signal: string) =>
  `for d in /proc/[0-9]*; do case "$(tr "\\0" " " <$d/cmdline)" in kube-apiserver\\ *) kill -${signal} $(basename $d);; esac; done 2>/dev/null; true`;
const outages = {
  stopped: { begin: `mv ${staticPod} ${movedAside}`, end: `mv ${movedAside} ${staticPod}` },
  hung: { begin: signalApiServer('STOP'), end: signalApiServer('CONT') },
};

/**
 * Takes away the API server of the kind cluster that the run or this script created. Expected: exit 3, never a failed
 * verdict; on a shared cluster `clean` removes the rest once the API server is back.
 */
export function loseApiServerAt(phase: PhaseName, how: keyof typeof outages): Procedure {
  return async (context) => {
    const { workspace, lab } = context;
    const run = startRun(context);
    await run.reached(phase);
    const inNode = ['exec', lab?.node ?? `${run.clusterName()}-control-plane`, 'sh', '-c'];
    const timeout = 30_000;
    execFileSync('docker', [...inNode, outages[how].begin], { timeout });
    const limit = setTimeout(() => run.child.kill('SIGKILL'), 400_000);
    const { exitCode, output } = await run.ended.finally(() => clearTimeout(limit));
    if (lab) {
      execFileSync('docker', [...inNode, outages[how].end], { timeout });
      const readyz = 'kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz';
      const wait = { what: 'the API server to be ready', timeoutMs: 180_000, everyMs: 500 };
      await waitFor({ ...wait, signal: AbortSignal.timeout(181_000) }, () => {
        const { status, stderr } = spawnSync('docker', [...inNode, readyz], { timeout });
        return status === 0 ? { done: true, value: undefined } : { done: false, seen: `${stderr}` };
      });
      await runTool(workspace, ['clean']);
    }
    const expected = exitCode === 3 && reportOf(workspace)?.verdict === 'error';
    return outcomeOf({ label: `exit ${exitCode}`, expected, output }, await run.leftovers());
  };
}
