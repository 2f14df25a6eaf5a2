import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { marker, writeMarker } from '../../../src/platform/own-files.ts';
import { type NextRun, openRuns } from '../../../src/trials/runs.ts';
import {
  calmContext,
  failed,
  installed,
  passed,
  stalled,
  steeredRuns,
} from './jobs/scripted-jobs.ts';

const { plan } = passed;
const upgrade = { name: 'upgrade', purpose: '', freshInstall: installed.freshInstall };
const next: NextRun = ({ freshInstall }) => ({ head: { ...upgrade, freshInstall }, plan });

function roundOn(jobs: number) {
  const folder = mkdtempSync(join(tmpdir(), 'rkc-fix-runs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeMarker(folder);
  const steered = steeredRuns(jobs);
  const runs = openRuns({ folder, expected: 3, jobs }, { ...calmContext, runner: steered.runner });
  const round = runs.round({ name: 'round-1', purpose: '' }, plan, jobs > 1 ? next : null);
  const verdicts = () => runs.trials.map(({ name, report }) => `${name} ${report.verdict}`);
  return {
    ...steered,
    runs,
    round,
    verdicts,
    folders: () => readdirSync(folder).filter((name) => name !== marker),
  };
}

test('the upgrade begins at the first fault of the fresh run, with what that has seen', async () => {
  const { runs, round, verdicts, ...jobs } = roundOn(2);
  expect(await jobs.names()).toEqual(['round-1']);
  await jobs.reachFault('round-1');
  expect(await jobs.names()).toEqual(['round-1', 'upgrade']);
  expect(jobs.of('upgrade').order.freshInstall).toBe(installed.freshInstall);
  await jobs.end('round-1');
  await jobs.end('upgrade', failed);
  await round;
  await runs.run(upgrade, plan);
  expect(verdicts()).toEqual(['round-1 pass', 'upgrade fail']);
});

test('a fresh run that fails stops its upgrade, of which nothing stays', async () => {
  const { round, verdicts, ...jobs } = roundOn(2);
  await jobs.reachFault('round-1');
  await jobs.end('round-1', failed);
  const { reason } = jobs.of('upgrade').watchers.signal;
  expect(reason).toMatchObject({ name: 'InterruptedError' });
  await jobs.end('upgrade', { ...passed, verdict: 'error' }, reason);
  await round;
  expect(verdicts()).toEqual(['round-1 fail']);
  expect(jobs.folders()).toEqual(['round-1']);
});

test('the upgrade of an earlier round does not stand for a later patch', async () => {
  const { runs, round, verdicts, ...jobs } = roundOn(2);
  await jobs.reachFault('round-1');
  await jobs.end('upgrade');
  await jobs.end('round-1');
  await round;
  const second = runs.round({ name: 'round-2', purpose: '' }, plan, null);
  await jobs.reachFault('round-2');
  await jobs.end('round-2');
  await second;
  const last = runs.run(upgrade, plan);
  await jobs.end('upgrade', failed);
  await last;
  expect(verdicts()).toEqual(['round-1 pass', 'round-2 pass', 'upgrade fail']);
});

test('an upgrade that another round follows keeps its report under another name', async () => {
  const { runs, round, verdicts, ...jobs } = roundOn(1);
  await jobs.end('round-1');
  await round;
  await Promise.all([runs.run(upgrade, plan), jobs.end('upgrade', failed)]);
  await Promise.all([
    runs.round({ name: 'round-2', purpose: '' }, plan, next),
    jobs.end('round-2'),
  ]);
  expect(verdicts()).toEqual(['round-1 pass', 'upgrade-of-round-1 fail', 'round-2 pass']);
  expect(jobs.folders()).toEqual(['round-1', 'round-2', 'upgrade-of-round-1']);
});

test('a fresh run that a stall left undecided runs again once the upgrade has ended', async () => {
  const { runs, round, verdicts, ...jobs } = roundOn(2);
  await jobs.reachFault('round-1');
  await jobs.end('round-1', stalled());
  expect(await jobs.names()).toEqual(['upgrade']);
  await jobs.end('upgrade');
  await jobs.end('round-1');
  await round;
  expect(verdicts()).toEqual(['round-1 pass']);
  expect(runs.notes).toEqual([expect.stringContaining('round-1 ran again alone')]);
});

test('with one job, no upgrade begins before it is asked for', async () => {
  const { round, ...jobs } = roundOn(1);
  await jobs.reachFault('round-1');
  await jobs.end('round-1');
  await round;
  expect(await jobs.names()).toEqual([]);
});

test('each run says how far fix is, and a further round raises the total', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rkc-fix-runs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const said: string[] = [];
  const { runner, end } = steeredRuns(1);
  const runs = openRuns(
    { folder, expected: 3 },
    {
      runner,
      ...calmContext,
      progress: { say: (text) => said.push(text) },
    },
  );
  for (const name of ['before', 'round-1', 'round-2', 'upgrade']) {
    const start = name.startsWith('round') ? runs.round : runs.run;
    await Promise.all([start({ name, purpose: '' }, plan, next), end(name)]);
  }
  expect(said.join().match(/\d of about \d/g)).toEqual([
    '1 of about 3',
    '2 of about 3',
    '3 of about 4',
    '4 of about 4',
  ]);
});
