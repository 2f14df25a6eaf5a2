import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readInput } from '../../../src/fix/input.ts';
import { offerReplacement, replaceable } from '../../../src/fix/replacement/offer.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { config, password, sentinelSetup, textOf } from '../../support/hand-written.ts';
import { findingOf, reportOf } from '../action/report.ts';

/** Goal: a replacement is written only after its run has passed. Method: the run's result is given. */

async function offerAfter(outcome) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-offer-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const [manifests, reportDir] = [join(dir, 'old.yaml'), join(dir, 'report')];
  writeFileSync(manifests, textOf([...sentinelSetup(), config()]));
  const flags = { values: { manifests, reportDir, onlyRedis: true }, origins: {} };
  const request = { planPath: null, flags, lintOnly: false, write: false, only: null };
  const input = await readInput(request, new AbortController().signal);
  const folder = openReportFolder(reportDir);
  const save = (name, text) => {
    folder.write(name, text);
    return join(reportDir, name);
  };
  let tested = [];
  const offer = await offerReplacement(
    input,
    replaceable(input),
    async ({ name }, plan) => {
      tested = plan.setup.manifests.split('\n');
      mkdirSync(join(reportDir, name));
      writeFileSync(join(reportDir, name, 'events.ndjson'), '');
      return { name, reportDir: join(reportDir, name), report: reportOf(outcome()) };
    },
    save,
  );
  // The run's copy has the Secret.
  expect(tested.map(existsSync)).toEqual([false, false]);
  return { offer, reportDir, file: join(reportDir, 'replacement.yaml') };
}

const failing = (id) => () => ({
  verdict: 'fail',
  reasons: ['it broke'],
  checks: [findingOf({}), findingOf({ id, verdict: 'fail', observed: 'web is refused' })],
});

test('after a pass, the file and its migration stay through later commands', async () => {
  const { offer, reportDir, file } = await offerAfter(() => ({}));
  openReportFolder(reportDir).write('fix.patch', '');
  expect(offer).toMatchObject({ path: file, clients: [] });
  const migration = readFileSync(offer.migration, 'utf8');
  expect(migration).toMatch(/needs new claims.*Copy the data out of the cluster/s);
  expect(migration + readFileSync(file, 'utf8')).not.toContain(password);
  expect(migration).not.toMatch(/\bpatch/);
});

test('a client that fails is listed, and does not withhold the file', async () => {
  expect((await offerAfter(failing('routes-kept'))).offer.clients).toEqual(['web is refused']);
});

test.each([
  ['fails', failing('data-kept'), 'the run replacement failed'],
  ['does not decide', () => ({ verdict: 'inconclusive' }), 'did not decide'],
  [
    'is refused',
    () => {
      throw new UsageError('no room');
    },
    'a run refuses it: no room',
  ],
])('if the run %s, there is only a note', async (_, outcome, reason) => {
  const { offer, file } = await offerAfter(outcome);
  expect([offer, existsSync(file)]).toEqual([expect.stringContaining(reason), false]);
});
