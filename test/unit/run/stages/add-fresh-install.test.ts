import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { judgeStored } from '../../../../src/cli/check-command.ts';
import { addFreshInstall } from '../../../../src/run/stages/add-fresh-install.ts';
import { evidenceRemarks } from '../../../../src/stored/judge-stored.ts';
import { openReportFolder } from '../../../../src/stored/report-folder.ts';
import { storedRun } from '../../checker/stored/stored-run.ts';

/** Goal: an upgrade that learns of its fresh install afterwards is stored as if it had known it. */

const servers = (hz) => [
  { pod: 'kv-0', workload: 'kv', role: 'master', configFile: null, settings: { hz } },
];

test.each([
  ['20', 'pass'],
  ['10', 'fail'],
])('with hz %s after the upgrade and 20 on a fresh install: %s', async (hz, verdict) => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'rkc-upgrade-'));
  const { files, report, events } = storedRun('standalone');
  report.tool = {
    ...report.tool,
    checks: [...report.checks.map(({ id }) => id), 'settings-applied'],
  };
  const { id: faultId } = report.faults.at(-1);
  const { atUs } = events.findLast(({ kind }) => kind === 'fault');
  const resize = { addedServers: [], addedSentinels: [], removed: [] };
  const added = [
    { kind: 'rollout', faultId, refusal: null, changes: [], restarted: [], resize },
    { kind: 'server-settings', stage: 'installed', servers: servers('10') },
    { kind: 'server-settings', stage: 'upgraded', servers: servers(hz) },
  ].map((one) => `${JSON.stringify({ ...one, atUs })}\n`);
  const folder = openReportFolder(root.path);
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
  folder.write('events.ndjson', files['events.ndjson'] + added.join(''));
  expect(judgeStored(root.path).verdict).toBe('pass');

  const freshInstall = { kind: 'fresh-install', servers: servers('20'), routes: [] };
  const earlier = { freshInstall: { ...freshInstall, servers: [] } };
  const uncompared = await addFreshInstall(root.path, report, earlier);
  const compared = await addFreshInstall(root.path, uncompared, { freshInstall });
  expect(
    readFileSync(join(root.path, 'events.ndjson'), 'utf8').match(/fresh-install/g),
  ).toHaveLength(1);
  expect(compared.verdict, compared.reasons.join()).toBe(verdict);
  expect(compared.checks).toContainEqual(
    expect.objectContaining({ id: 'settings-applied', verdict }),
  );
  const again = judgeStored(root.path);
  expect([again.checks, evidenceRemarks(again)]).toEqual([compared.checks, []]);
  const pages = ['report.html', 'junit.xml', 'summary.md'];
  for (const name of verdict === 'fail' ? [...pages, 'brief.md'] : pages.slice(0, 2))
    expect(readFileSync(join(root.path, name), 'utf8'), name).toContain('settings-applied');
});
