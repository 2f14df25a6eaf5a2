import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { strToU8, unzipSync, zipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { writeHistory } from '../../../src/action/history.ts';
import { fetchHistory } from '../../../src/action/history-artifact.ts';
import { mainStep } from '../../../src/action/main-step.ts';
import type { Verdict } from '../../../src/model/verdict/verdict.ts';
import { unpackReleased } from '../cli/released-fixture.ts';
import { nightReport } from '../report/trend/nights.ts';
import { dayMs, openArtifactApi, token, zipOf } from './artifact-api.ts';
import { type FakeRunner, openRunner } from './runner.ts';

const root = join(import.meta.dirname, '../../..');
const stepsOf = (file: string) => parse(readFileSync(join(root, file), 'utf8')).jobs.trend.steps;
const [, released] = stepsOf('test/fixtures/released-init/4fc3ec93/redis-chaos-nightly.yml');
const [, current] = stepsOf('workflows/nightly.yml');
const { signal } = new AbortController();

let runner: FakeRunner;
let api: Awaited<ReturnType<typeof openArtifactApi>>;
beforeEach(async () => {
  runner = openRunner();
  api = await openArtifactApi();
  vi.useFakeTimers({ toFake: ['Date'] });
  process.chdir(runner.dir);
});
afterEach(() => {
  process.chdir(root);
  vi.useRealTimers();
  runner[Symbol.dispose]();
});

function goTo(day: number): void {
  vi.setSystemTime(Date.UTC(2026, 0, day, 4));
  vi.stubEnv('GITHUB_RUN_ID', String(day));
}

/** Leaves in `tonight` what actions/download-artifact would. */
function runSuite(day: number, verdict: Verdict = 'pass'): void {
  goTo(day);
  rmSync('tonight', { recursive: true, force: true });
  const report = nightReport(day, { verdict });
  const folders = {
    held: report,
    'held/first-run': nightReport(day, { seed: 9 }),
    skipped: nightReport(day, { seed: 2, verdict: 'error' }),
  };
  for (const [folder, one] of Object.entries(folders)) {
    mkdirSync(`tonight/${folder}`, { recursive: true });
    writeFileSync(`tonight/${folder}/report.json`, JSON.stringify(one));
    writeFileSync(`tonight/${folder}/history.ndjson`, '');
  }
  const rows = [
    { report: 'held', outcome: verdict, claimed: true },
    { report: 'skipped', outcome: 'skipped', claimed: true },
  ];
  writeFileSync('tonight/suite.json', JSON.stringify({ suite: report.run, rows }));
}

/** The Action's step of nightly.yml, and the upload that follows it. */
async function trendJob(step = current) {
  writeFileSync('GITHUB_OUTPUT', '');
  runner.with({ ...step.with, 'history-token': token });
  const outcome = await mainStep(signal);
  const { 'history-dir': dir, 'history-days': days } = runner.values('GITHUB_OUTPUT');
  if (dir) api.upload(zipOf(dir), Number(days));
  return { outcome, days, nights: dir && readdirSync(dir) };
}

const newestFiles = () => Object.keys(unzipSync(api.alive()[0]?.zip ?? zipSync({}))).sort();

test("three nights continue the history of release 1.8.0's workflow", async () => {
  runSuite(1);
  expect(await trendJob(released)).toMatchObject({ outcome: 'success', nights: ['2026-01-01'] });
  const ofFirstNight = newestFiles();

  runSuite(2);
  const foreign = zipSync({ '2025-12-31/x/suite.json': strToU8('{}') });
  api.upload(foreign, 90, { head_branch: 'other' });
  api.upload(foreign, 90, {}, 'another-name');
  // They also push ours off the listing's first page.
  for (let count = 0; count < 100; count++) api.upload(foreign, 90, { head_repository_id: 8 });
  expect(await trendJob()).toEqual({
    outcome: 'success',
    days: '3',
    nights: ['2026-01-01', '2026-01-02'],
  });
  const ofTwoNights = newestFiles();
  expect(ofTwoNights).toEqual([
    ...ofFirstNight,
    ...ofFirstNight.map((path) => path.replace('01/r1', '02/r2')),
  ]);

  runSuite(3, 'fail');
  api.failing = { listing: 500 };
  expect(await trendJob()).toEqual({ outcome: 'failure' });
  expect(runner.log()).toMatch(/^::error .*stays as it is.*HTTP 500/m);
  expect(newestFiles()).toEqual(ofTwoNights);

  api.failing = {};
  expect(await trendJob()).toMatchObject({ outcome: 'failure', nights: { length: 3 } });
  expect(runner.summary()).toMatch(/2026-01-03.* Worse: verdict pass → fail/);
});

test('a history that 1.4.0 stored goes on, whole', async () => {
  vi.setSystemTime(Date.UTC(2027, 0, 2, 4));
  vi.stubEnv('GITHUB_RUN_ID', '1');
  api.upload(zipOf(unpackReleased('c087de49-history', 'history')), 90);
  rmSync('history', { recursive: true });
  const stored = newestFiles();
  vi.stubEnv('GITHUB_RUN_ID', '2');
  unpackReleased('c087de49-suite', 'tonight/redis-chaos-nightly-redis', (text) =>
    text.replaceAll('2027-01-01', '2027-01-02').replaceAll(/"id": "r(?=\w{8}")/g, '"id": "s'),
  );
  expect(await trendJob()).toMatchObject({
    outcome: 'success',
    nights: ['2027-01-01', '2027-01-02'],
  });
  expect(newestFiles()).toEqual(expect.arrayContaining(stored));
  expect(runner.summary()).toContain('The history begins on 2027-01-01');
});

test('the first night starts a history, and says so', async () => {
  runSuite(1);
  expect(await trendJob()).toEqual({ outcome: 'success', days: '45', nights: ['2026-01-01'] });
  expect(runner.log()).toContain('this branch has no history');
  expect(runner.summary()).not.toContain("Tonight's plans");
});

test('several plans get one table, with a row for each', async () => {
  goTo(1);
  unpackReleased('107f281d-suite', 'tonight/redis-chaos-nightly-ha');
  unpackReleased('5193963e-suite', 'tonight/redis-chaos-nightly-small');
  expect(await trendJob()).toMatchObject({ days: '45' });
  const [, table] = runner.summary().split("## Tonight's plans");
  expect(table).toMatch(/set-up \| held-delete.*\n.*\n\| ha \| .*0 of 1 failed.*\n\| small \| /);
});

describe('after a first night', () => {
  beforeEach(async () => {
    runSuite(1);
    await trendJob();
    runSuite(2);
  });
  const fail = (failing: typeof api.failing) => () => Object.assign(api, { failing });
  const uploadOf = (path: string) => () => api.upload(zipSync({ [path]: strToU8('{}') }), 3);

  test.each([
    ['a job without the permission', fail({ listing: 403 }), /HTTP 403.*actions: read/],
    ['a listing without artifacts', fail({ listing: 200 }), /cannot be read/],
    ['a copy that has just expired', fail({ download: 410 }), /HTTP 410/],
    ['a failing storage', fail({ storage: 503 }), /HTTP 503/],
    ['a copy that is no archive', () => api.upload(strToU8('<html>'), 3), /cannot be read/],
    ['a path that climbs', uploadOf('2026-01-01/../../../escaped'), /outside its folder/],
    ['an absolute path', () => uploadOf(join(runner.dir, 'escaped'))(), /outside its folder/],
    ['a night without a suite', () => rmSync('tonight', { recursive: true }), /has no suite/],
    ['a damaged report', () => writeFileSync('tonight/held/report.json', '{'), /cannot read/],
  ])('%s fails the step, and leaves nothing to upload', async (_, cause, message) => {
    cause();
    expect(await trendJob()).toEqual({ outcome: 'failure' });
    expect(runner.log()).toMatch(message);
    expect(runner.log()).not.toMatch(new RegExp(`${token}|sig=`));
    expect(existsSync('escaped')).toBe(false);
  });

  test('the token reaches only the API', async () => {
    expect(await trendJob()).toMatchObject({ nights: { length: 2 } });
    expect(api.storageRequests).toHaveLength(1);
    const written = globSync(['GITHUB_*', '**/*.*']).map((path) => readFileSync(path, 'utf8'));
    const seen = [api.storageRequests, runner.log(), written, execFileSync('env').toString()];
    expect(JSON.stringify(seen)).not.toContain(token);
  });

  test('a job that is run again keeps its weekly copy', async () => {
    goTo(1);
    expect((await fetchHistory(token, signal)).days).toBe(45);
  });
});

test('a run is refused the token', async () => {
  runner.with({ 'history-token': token });
  expect(await mainStep(signal)).toBe('failure');
  expect(runner.log()).toContain('input history-token: it needs trend');
});

test.each([
  [90, 31],
  [30, 23],
])(
  'where artifacts may live %i days, at most eleven copies exist, and one outlasts %i idle days',
  async (limitDays, idleDays) => {
    for (let day = 1; day <= 60; day++) {
      goTo(day);
      vi.setSystemTime(Date.now() + ((day * 5) % 7) * 1_200_000); // GitHub starts a schedule late
      const { days } = await fetchHistory(token, signal);
      api.upload(zipSync({}), Math.min(days, limitDays));
      expect(api.alive().length).toBeLessThanOrEqual(11);
      const lastMs = Math.max(...api.alive().map(({ expiresMs }) => expiresMs));
      expect((lastMs - Date.now()) / dayMs).toBeGreaterThan(idleDays);
    }
  },
);

describe('a copy', () => {
  const dayOf = (day: number) => new Date(Date.UTC(2026, 0, day)).toISOString().slice(0, 10);
  function kept(nights: number, plans: readonly string[], content: Uint8Array): string[] {
    const paths = Array.from({ length: nights }, (_, at) =>
      plans.map((plan) => `${dayOf(at + 1)}/${plan}/suite.json`),
    );
    mkdirSync('history');
    writeHistory('history', Object.fromEntries(paths.flat().map((path) => [path, content])), []);
    return readdirSync('history');
  }

  test('has the latest 180 nights', () => {
    const nights = kept(182, ['a'], strToU8('{}'));
    expect([nights.length, nights[0]]).toEqual([180, '2026-01-03']);
  });

  test.each([[['a']], [['a', 'b']]])('has at most 25 MB for each of the plans %j', (plans) => {
    expect(kept(2, plans, randomBytes(13_000_000))).toEqual([dayOf(2)]);
  });
});
