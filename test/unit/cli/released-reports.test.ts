import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Ajv2020 from 'ajv/dist/2020.js';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { checkCommand, judgeStored } from '../../../src/cli/check-command.ts';
import { compareCommand } from '../../../src/cli/compare-command.ts';
import { mergeCommand } from '../../../src/cli/merge-command.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import type { Report } from '../../../src/model/report.ts';
import { reportJsonSchema } from '../../../src/model/schema/report.ts';
import { checkIds } from '../../../src/model/verdict/finding.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { compareFolders } from '../../../src/stored/compare-folders.ts';
import { releasedFiles, shapeOf, unpackReleased } from './released-fixture.ts';

/**
 * Reports that the releases wrote with `run --provider embedded --node-timeout 2s --rate 60 --seed 7`,
 * and of known-bad/no-persistence.yaml (`--hold none`) and hit-counter-retries.yaml; without logs,
 * manifests and page. That of 0e00f318 has `--fault partition`, and lost writes. That of bc32e25b is
 * the lock example's cure at `--rate 30`, with event lines. That of 8d6c3605 is one failover of
 * `sentinel` at `--rate 30`, and that of 107f281d is the guide's shop, which fails and has a patch.
 * That of 5193963e is one failover of Sentinels, with the route of a left-out client.
 * That of c087de49 is one failover of `sentinel` at `--rate 30`, as is that of 2f699c03, which was
 * repeated. The drill is examples/restore/drill-sentinel.yaml. That of f47e1052 has
 * `--crash --confine --rate 30`, as have those of 9fa01e2d, 4fc3ec93 and bf689c76, which are of `sentinel`.
 */
const releases = [
  ['aa341914', 0],
  ['aa341914-no-persistence', 1],
  ['11f00d1b', 0],
  ['0e00f318', 0],
  ['bc32e25b', 0],
  ['8d6c3605', 0],
  ['107f281d', 1],
  ['5193963e', 0],
  ['c087de49', 0],
  ['2f699c03', 0],
  ['2f699c03-drill', 0],
  ['f47e1052', 0],
  ['9fa01e2d', 0],
  ['4fc3ec93', 0],
  ['bf689c76', 0],
] as const;

let dir: string;
let stdout: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-released-'));
  stdout = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    stdout += String(text);
    return true;
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(dir, { recursive: true, force: true });
});

const unpack = (name: string, as = name) => unpackReleased(name, join(dir, as));
const stored = (folder: string) =>
  JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as Report;
const editReport = (folder: string, change: (report: Report) => unknown) =>
  writeFileSync(join(folder, 'report.json'), JSON.stringify(change(stored(folder))));
function editEvents(folder: string, change: (events: RunEvent[]) => readonly unknown[]): void {
  const path = join(folder, 'events.ndjson');
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  const events = change(lines.map((line) => JSON.parse(line) as RunEvent));
  writeFileSync(path, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
}
const check = (reportDir: string) => checkCommand({ reportDir, json: false, verbose: true });
const merge = (...reportDirs: string[]) =>
  mergeCommand({ reportDirs, reportDir: join(dir, 'merged'), json: false });
const compare = (base: string, head: string) =>
  compareCommand({ base, head, thresholdPercent: 20, markdown: false, json: false });
const verdicts = ({ checks }: Report) => checks.map(({ id, verdict }) => `${id} ${verdict}`);
const validate = new Ajv2020.default({ strict: true, allErrors: true }).compile(reportJsonSchema());

describe.each(releases)('a report of %s', (name, exitCode) => {
  test('keeps its verdict, that of each check, and its figures', () => {
    const folder = unpack(name);
    const again = judgeStored(folder);
    expect(again.verdict).toBe(stored(folder).verdict);
    expect(verdicts(again)).toEqual(verdicts(stored(folder)));
    expect(again.operations).toMatchObject(stored(folder).operations);
    expect(again.reasons.join()).not.toContain('the evidence was changed');
    expect([check(folder), merge(folder)]).toEqual([exitCode, exitCode]);
  });

  test('fits the published schema, as stored and as check prints it', () => {
    const folder = unpack(name);
    for (const report of [stored(folder), JSON.parse(JSON.stringify(judgeStored(folder)))]) {
      expect(validate(report), JSON.stringify(validate.errors)).toBe(true);
    }
  });

  test('merges with its stored verdict when only report.json was kept', () => {
    const folder = unpack(name);
    for (const file of ['events.ndjson', 'history.ndjson']) rmSync(join(folder, file));
    expect(merge(folder)).toBe(exitCode);
  });
});

describe('check', () => {
  test.each(['2f699c03', '2f699c03-drill', 'f47e1052', '9fa01e2d', '4fc3ec93', 'bf689c76'])(
    'reads all that %s stored',
    (name) => {
      const folder = unpack(name);
      const again = judgeStored(folder);
      const { plan, faults, warnings } = stored(folder);
      expect(again).toEqual(shapeOf(stored(folder)));
      expect(again).toMatchObject({ plan, faults, warnings: warnings?.map(({ id }) => ({ id })) });
    },
  );

  test('a drill of 2f699c03 neither needs nor claims the restart that it did not test', () => {
    const folder = unpack('2f699c03-drill');
    const restored = ({ checks }: Report) => checks.filter(({ id }) => id === 'backup-restored');
    expect(restored(judgeStored(folder))).toEqual(restored(stored(folder)));
    editEvents(folder, (events) =>
      events.map((event) => (event.kind === 'drill-job' ? { ...event, outcome: 'failed' } : event)),
    );
    expect(verdicts(judgeStored(folder))).toContain('backup-restored fail');
  });

  test('reads the event lines that bc32e25b stored', () => {
    const folder = unpack('bc32e25b');
    const again = judgeStored(folder);
    expect(verdicts(again)).toContain('locks-exclusive pass');
    expect(again).toMatchObject({ eventLines: stored(folder).eventLines });
  });

  test('lists the checks that were added later as not applicable', () => {
    const later = (id: (typeof checkIds)[number]) => checkIds.slice(checkIds.indexOf(id));
    const first = unpack('aa341914');
    expect(judgeStored(first).notApplicable).toEqual(
      expect.arrayContaining(later('single-master')),
    );
    expect(judgeStored(first).notApplicable).not.toContain('data-kept');
    expect(judgeStored(unpack('11f00d1b')).notApplicable ?? []).not.toContain('metrics');
    check(first);
    expect(stdout).toMatch(/n\/a +metrics +not applicable/);
  });

  test('does not judge by a check that the report’s version lacked', () => {
    const folder = unpack('11f00d1b');
    editEvents(folder, (events) =>
      events.map((event) =>
        event.kind === 'snapshot' && event.stage === 'after'
          ? { ...event, diskMyselfIp: '10.99.99.99' }
          : event,
      ),
    );
    expect(verdicts(judgeStored(folder))).toContain('ip-rewrite fail');
    const checks = verdicts(stored(folder))
      .map((line) => line.split(' ')[0])
      .filter((id) => id !== 'ip-rewrite');
    editReport(folder, (report) => ({ ...report, tool: { ...report.tool, checks } }));
    expect(judgeStored(folder).verdict).toBe('pass');
    expect(judgeStored(folder).notApplicable).toContain('ip-rewrite');
  });

  test('a user’s app that repeated requests still fails, although others’ traffic was not measured', () => {
    const again = judgeStored(unpack('aa341914-retries'));
    expect(again.verdict).toBe('fail');
    expect(verdicts(again)).toContain('no-duplicates fail');
  });

  test('names only files that are there', () => {
    const folder = unpack('aa341914');
    check(folder);
    expect(stdout).toContain(`report: ${folder}/report.json, summary.md`);
    expect(stdout).not.toContain('report.html');
  });

  test('an observer gap recorded by an old release still counts', () => {
    const folder = unpack('aa341914');
    const fromUs = (stored(folder).faults[0]?.timeline.injectedMs ?? 0) * 1000;
    const toUs = fromUs + 6e6;
    editEvents(folder, (events) => [...events, { kind: 'blind', atUs: toUs, fromUs, toUs }]);
    expect(judgeStored(folder).verdict).toBe('inconclusive');
  });

  test('newer evidence without its heartbeats is not taken for old evidence', () => {
    const folder = unpack('11f00d1b');
    editEvents(folder, (events) =>
      events
        .filter(({ kind }) => kind !== 'looks' && kind !== 'listed')
        .map((event) => ({ ...event, seq: undefined, turn: undefined })),
    );
    expect(judgeStored(folder).verdict).toBe('inconclusive');
  });
});

test.each([
  '11f00d1b',
  '0e00f318',
  'bc32e25b',
  '8d6c3605',
  '107f281d',
  '5193963e',
  'c087de49',
  '2f699c03',
  '2f699c03-drill',
  'f47e1052',
  '9fa01e2d',
  '4fc3ec93',
  'bf689c76',
])('the plan of %s is read', (name) => {
  const { values } = parsePlan(releasedFiles(name)['plan.yaml'] ?? '', 'plan.yaml');
  expect(values.rate).toBe(stored(unpack(name)).plan.load.rate);
});

describe('compare and merge', () => {
  test('one failover is compared with the default of one, in both directions', () => {
    const [first, second] = [unpack('aa341914'), unpack('11f00d1b')];
    expect([compare(first, second), compare(second, first)]).toEqual([0, 0]);
    editReport(first, (report) => ({
      ...report,
      plan: { ...report.plan, faults: { ...report.plan.faults, failovers: 3 } },
    }));
    expect(() => compare(first, second)).toThrow('failovers is 3 there and 1 here');
  });

  test('a target that is held down longer is no regression, and the difference is named', () => {
    const base = unpack('aa341914');
    const head = unpack('11f00d1b');
    const { figures, differences } = compareFolders({ base, head, thresholdPercent: 20 });
    const compared = figures.filter(({ base }) => base !== null).map(({ id }) => id);
    expect(compared).toEqual(['outage', 'promotion', 'latency', 'lost']);
    expect(differences).toContain('--away: 0ms there, the default here');
  });

  test('the failovers of both releases add up', () => {
    expect(merge(unpack('aa341914'), unpack('11f00d1b'))).toBe(0);
    const merged: unknown = JSON.parse(readFileSync(join(dir, 'merged', 'merged.json'), 'utf8'));
    expect(merged).toMatchObject({ statistics: { failovers: 2, lossy: { count: 0, of: 2 } } });
  });

  test('a report of 0e00f318 merges with today’s RTO, under a headline that names its loss', () => {
    expect(merge(unpack('0e00f318'))).toBe(0);
    expect(stdout).toContain('PASS, 84 writes lost');
    expect(readFileSync(join(dir, 'merged', 'summary.md'), 'utf8')).toContain('(RTO)** 4.4s: ');
  });

  test('both fail an old report that check fails, whatever verdict it stored', () => {
    const folder = unpack('aa341914', 'edited');
    editEvents(folder, (events) =>
      events.map((event) =>
        event.kind === 'ledger' ? { ...event, entries: event.entries.slice(1) } : event,
      ),
    );
    expect(stored(folder).verdict).toBe('pass');
    expect([check(folder), merge(folder), compare(unpack('aa341914'), folder)]).toEqual([1, 1, 1]);
  });
});

test('the schema accepts fields, checks, faults and providers that a later version adds', () => {
  const report = stored(unpack('11f00d1b'));
  const later = {
    ...report,
    addition: 1,
    environment: { ...report.environment, provider: 'later', topology: 'later' },
    plan: { ...report.plan, faults: { ...report.plan.faults, name: 'later', addition: 1 } },
    checks: report.checks.map((finding) => ({ ...finding, id: 'later', addition: 1 })),
    faults: report.faults.map((fault) => ({ ...fault, name: 'later', mode: 'later' })),
  };
  expect(validate(later), JSON.stringify(validate.errors)).toBe(true);
  expect(validate({ ...later, verdict: 'later' })).toBe(false);
});
