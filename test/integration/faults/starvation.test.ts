import { availableParallelism } from 'node:os';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { judgeStored } from '../../../src/cli/check-command.ts';
import { hostStalls, stalledUs } from '../../../src/expectations/host-stall.ts';
import { type RunSlot, takeRunSlot } from '../../support/machine/run-slot.ts';
import { openWorkspace, readReport, startTool } from '../../support/run-tool.ts';
import { acceptable, startBusyLoops, starvedSetUps } from '../../support/starvation.ts';

/**
 * Goal: on a machine with far too little CPU a healthy set-up never fails and a broken one never passes.
 * Method: eight runs on embedded at the same time, beside eight busy loops; nobody else has the machine
 * meanwhile. What each run says of its own stalls is its evidence, so `check` must agree.
 */
let slot: RunSlot;
let loops: Disposable;
let runs: ReadonlyMap<string, Promise<{ verdict: string; told: string; stillUs: number }>>;

beforeAll(async () => {
  slot = await takeRunSlot('none');
  loops = startBusyLoops(8);
  runs = new Map(
    starvedSetUps.map(({ name, flags }, index) => [name, runOnce(flags, `${index + 1}`)]),
  );
});
afterAll(async () => {
  await Promise.allSettled(runs.values());
  loops[Symbol.dispose]();
  slot[Symbol.dispose]();
});

async function runOnce(flags: readonly string[], seed: string) {
  using workspace = openWorkspace();
  const args = ['run', '--provider', 'embedded', '--seed', seed, '--rate', '80', ...flags];
  const { exitCode, stderr, stdout } = await startTool(workspace, [
    ...args,
    // An undecided run is acceptable here, so repeats would only take time.
    '--attempts',
    '1',
    '--report-dir',
    workspace.reportDir,
  ]).result;
  const told = `exit ${exitCode}\n${stderr}\n${stdout}`;
  try {
    const { report, events } = readReport(workspace.reportDir);
    const { verdict } = report;
    const stillUs = stalledUs(hostStalls(events), 0, Number.POSITIVE_INFINITY);
    const again = judgeStored(workspace.reportDir).verdict;
    return {
      verdict: again === verdict ? verdict : `${verdict}, ${again} by check`,
      told,
      stillUs,
    };
  } catch {
    return { verdict: 'no report', told, stillUs: 0 };
  }
}

test.each(starvedSetUps)(
  '$kind: $name',
  { tags: 'nightly', timeout: 900_000 },
  async ({ name, kind }) => {
    const run = await runs.get(name);
    expect(acceptable(kind, run?.verdict ?? 'no run'), run?.told).toBe(true);
    // or this would be a test of a calm machine
    if (availableParallelism() <= 2) expect(run?.stillUs).toBeGreaterThan(0);
  },
);
