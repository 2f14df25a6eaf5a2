import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { knownBadFolder } from '../../../scripts/known-bad/manifests.ts';
import { recordingsFolder } from '../../../scripts/known-bad/recordings.ts';
import { judgeStored } from '../../../src/cli/check-command.ts';
import * as patchLint from '../../../src/lint/proposals.ts';
import { systemClock } from '../../../src/platform/clock.ts';
import { openRecords } from '../../../src/run/evidence/records.ts';
import { launch } from '../../../src/run/launch.ts';
import type { RunOptions } from '../../../src/run/run-options.ts';
import { judgeRun } from '../../../src/run/stages/3-judge.ts';
import { reportRun } from '../../../src/run/stages/5-report.ts';
import { verifyingFix } from '../../../src/trials/verify-fix.ts';
import { patchedRepository } from './repository.ts';

const name = 'masterauth-missing';
const progress = { phase() {}, say() {}, status() {}, end() {} };
const { signal } = new AbortController();
const noProvider = () => Promise.reject(new Error('this test has no provider'));

test('a failed run writes its patch and the result of the second run, and keeps its verdict', async () => {
  const given = await patchedRepository(
    { 'redis.yaml': readFileSync(join(knownBadFolder, `${name}.yaml`), 'utf8') },
    [],
    ['--auth', 'secret:redis-cluster-auth/password'],
  );
  const { root, setup } = given;
  // Choosing the embedded provider would probe this machine.
  const provider = { ...given.plan.provider, name: 'kind' } as const;
  const plan = { ...given.plan, provider, reportDir: join(root, 'report') };
  const records = openRecords({ plan, setup, clock: systemClock, progress, baseline: null });
  const recording = brotliDecompressSync(readFileSync(join(recordingsFolder, `${name}.json.br`)));
  const events: string = JSON.parse(recording.toString())['events.ndjson'];
  for (const line of events.trim().split('\n')) {
    const { seq: _seq, atUs: _atUs, ...event } = JSON.parse(line);
    if (event.name !== 'report') records.recorder.record(event);
  }
  let deployed = '';
  const options: RunOptions = {
    plan,
    runId: 'rfirst',
    journalDir: root,
    clock: systemClock,
    progress,
    signal,
    where: { namespace: 'ns', clusterScoped: 'allow' },
    openProvider: noProvider,
    patchLint,
  };
  const execution = { plan, setup, journal: null, provider: null, chosen: null, failure: null };
  const judgement = judgeRun(execution, records);
  const ended = { ...execution, environment: null, judgement, leftovers: [] };
  const recordedFirst = (own, given) =>
    given.verifyPatch
      ? reportRun({ ...options, verifyPatch: given.verifyPatch }, ended, records, signal)
      : launch(own, given);
  const { report, failure } = await verifyingFix(recordedFirst)(plan, {
    runId: 'rfirst',
    stateDir: root,
    progress,
    signal,
    keepsV8Flags: true,
    openProvider: (_name, _plan, _run, { applied }) => {
      deployed = JSON.stringify(applied);
      return noProvider();
    },
  });

  expect([report.verdict, failure]).toEqual(['fail', null]);
  expect(deployed).toContain('"--masterauth","$(REDIS_PASSWORD)"');
  expect(report.patch?.verification).toMatchObject({ verdict: 'error', reportDir: 'verify-fix' });
  expect(judgeStored(plan.reportDir).patch).toEqual(report.patch);
  const written = (file: string) => readFileSync(join(plan.reportDir, file), 'utf8');
  expect(written('fix.patch')).toContain('+++ b/redis.yaml');
  for (const file of ['summary.md', 'report.html'])
    expect(written(file)).toContain('The fix is not verified');
  expect(written('verify-fix/report.json')).toContain('fix.patch applied');
  expect(existsSync(join(plan.reportDir, 'verify-fix/fix.patch'))).toBe(false);
});
