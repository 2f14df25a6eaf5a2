import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { UsageError, WriteError } from '../../../src/model/errors.ts';
import { openNdjson } from '../../../src/platform/ndjson/writer.ts';
import { discardRun, marker, moveOwnFiles } from '../../../src/platform/own-files.ts';
import { digestEvidence } from '../../../src/stored/evidence-files.ts';
import { usingReportFolder } from '../../../src/stored/folder-claim.ts';
import {
  checkReportFolder,
  movableFiles,
  nestedRuns,
  openReportFolder,
} from '../../../src/stored/report-folder.ts';
import { openWorkspace, type Workspace } from '../../support/run-tool.ts';

/** Goal: a command deletes all that the tool wrote in its folder, except patches, and nothing else. */

let workspace: Workspace;
let dir: string;
beforeEach(() => {
  workspace = openWorkspace();
  dir = workspace.reportDir;
  return () => workspace[Symbol.dispose]();
});

function put(...names: string[]): string[] {
  for (const name of names) {
    fs.mkdirSync(dirname(join(dir, name)), { recursive: true });
    fs.writeFileSync(join(dir, name), 'mine');
  }
  return names.sort();
}

/** A command that writes files in the report folder and in the folders of its runs. */
function command(runs: Record<string, string[]> = {}, error?: Error): Promise<void> {
  return usingReportFolder(dir, async () => {
    for (const [run, names] of Object.entries({ '.': [], ...runs })) {
      await usingReportFolder(join(dir, run), async () => {
        const folder = openReportFolder(join(dir, run));
        folder.useReserve();
        for (const name of names) folder.write(name, error ? 'late' : 'ours');
      });
    }
    if (error) throw error;
  });
}

const read = (name: string) => fs.readFileSync(join(dir, name), 'utf8');

/** The files and the empty folders, without the folder's own marker. */
function left(): string[] {
  const isLeaf = (path: string) => !fs.lstatSync(path).isDirectory() || !fs.readdirSync(path)[0];
  const names = fs.readdirSync(dir, { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name !== marker && isLeaf(join(dir, name))).sort();
}

describe("a user's file", () => {
  test('stays wherever it is, and a run can use its folder again', async () => {
    const runs = { '.': ['report.json', 'logs/a.b.log'], row: ['nodes/x'], gone: ['report.json'] };
    await command(runs);
    const mine = put('notes.txt', '.git/HEAD', 'logs/mine.log', 'row/notes.txt', 'row/nodes/y');
    await command(runs);
    await command();
    expect(left()).toEqual(mine);
  });

  test("stays if it is a copy of a run's folder", async () => {
    await command({ row: ['report.json'] });
    fs.cpSync(join(dir, 'row'), join(dir, 'saved'), { recursive: true });
    await command();
    expect(left()).toEqual([`saved/${marker}`, 'saved/report.json']);
  });

  test.each(['plan.yaml', 'migration.md', 'history.ndjson.gz', 'nodes/f1-after/a.nodes.conf'])(
    'with the name %s is refused before anything changes',
    async (name) => {
      await command({ '.': ['report.json'] });
      put(name);
      await expect(command()).rejects.toThrow(UsageError);
      expect([read(name), read('report.json')]).toEqual(['mine', 'ours']);
    },
  );

  test('does not keep a report out of a new folder', async () => {
    const mine = put('.gitkeep', 'lost+found/1', 'tee.log');
    await command({ '.': ['report.json'] });
    await command();
    expect(left()).toEqual(mine);
  });

  test.each([
    ['manifests', (path) => ({ manifests: `other\n${path}` })],
    ['folder of manifests', (path) => ({ manifests: dirname(dirname(path)) })],
    ['values', (path) => ({ chart: 'oci://charts.invalid/a', values: [path] })],
  ])('that is the set-up keeps it out: %s', (_, setupOf) => {
    const setup = setupOf(join(dir, ...put('deploy/redis.yaml')));
    expect(() => checkReportFolder(dir, setup)).toThrow('holds the set-up');
    fs.mkdirSync(join(dir, 'empty'));
    expect(() => checkReportFolder(join(dir, 'empty'), setup)).not.toThrow();
  });

  test('that takes a name during the command is not overwritten', async () => {
    const folder = openReportFolder(dir);
    const mine = put('summary.md', 'events.ndjson');
    expect(() => folder.write('summary.md', 'ours')).toThrow(WriteError);
    const errors: Error[] = [];
    const events = openNdjson(join(dir, 'events.ndjson'), (error) => errors.push(error));
    events.write({});
    await events.close([{}]);
    expect(errors).toEqual([expect.any(WriteError)]);
    expect(mine.map(read)).toEqual(['mine', 'mine']);
  });

  test('stays under a name that an earlier command used', async () => {
    await command({ '.': ['extra'] });
    await command();
    put('extra');
    await command();
    expect(left()).toEqual(['extra']);
  });

  test('is no evidence', async () => {
    await command({ '.': ['nodes/ours'] });
    put('nodes/mine');
    const digests = digestEvidence(dir, { plan: {}, environment: { topology: 'cluster' } });
    expect(digests.map(({ file }) => file).filter((file) => !file.includes('#'))).toEqual([
      'nodes/ours',
    ]);
  });

  test('stays where it is when a run moves or is discarded', async () => {
    await command({ '.': ['logs/a.b.log', 'fix.patch'], early: ['report.json'] });
    const mine = put('logs/mine.log', 'early/notes.txt');
    discardRun(join(dir, 'early'));
    moveOwnFiles(dir, join(dir, 'first-run'), movableFiles(dir, 'first-run'));
    expect(left()).toEqual([...mine, 'first-run/logs/a.b.log', 'fix.patch'].sort());
    await command();
    expect(left()).toEqual([...mine, 'fix.patch'].sort());
  });

  test("stays with the command's other runs when the main run makes way for its second", async () => {
    await command({ '.': ['report.json'], base: ['report.json'] });
    const mine = put('base/notes.txt');
    moveOwnFiles(dir, join(dir, 'first-run'), movableFiles(dir, 'first-run'));
    openReportFolder(dir, undefined, ['first-run', ...nestedRuns(dir)]).useReserve();
    const ours = ['first-run/report.json', 'base/report.json', `base/${marker}`];
    expect(left()).toEqual([...mine, ...ours].sort());
  });
});

test('what a killed job wrote is deleted by the next command', async () => {
  const source = (name: string) => import.meta.resolve(`../../../src/${name}.ts`);
  const script = `
    const { usingReportFolder } = await import('${source('stored/folder-claim')}');
    const { openReportFolder } = await import('${source('stored/report-folder')}');
    const { openNdjson } = await import('${source('platform/ndjson/writer')}');
    await usingReportFolder(process.argv[1], async () => {
      openReportFolder(process.argv[1]).write('logs/any', '');
      await openNdjson(process.argv[1] + '/lines', () => process.exit(1)).close();
      process.kill(process.pid, 'SIGKILL');
    });`;
  await usingReportFolder(dir, async () => {
    openReportFolder(dir);
    const args = ['--input-type=module', '-e', script, join(dir, 'row')];
    expect(spawnSync(process.execPath, args).signal).toBe('SIGKILL');
  });
  expect(left()).toContain('row/lines');
  await command();
  expect(left()).toEqual([]);
});

test('neither the record nor a write leads outside, into .git or through a link', async () => {
  await command({ '.': ['logs/a', 'b'] });
  const mine = put('../outside/a', '.git/HEAD', 'inner/a');
  fs.rmSync(join(dir, 'logs'), { recursive: true });
  fs.rmSync(join(dir, 'b'));
  fs.symlinkSync('../outside', join(dir, 'logs'));
  fs.symlinkSync('inner/a', join(dir, 'b'));
  fs.symlinkSync('inner', join(dir, 'linked'));
  const names = ['../outside/a', join(dir, '../outside/a'), '.git/HEAD', 'linked/a', 'inner', '.'];
  fs.appendFileSync(join(dir, marker), `${names.map((name) => `\n"${name}"`).join('')}\n"inner/a`);
  const folder = openReportFolder(dir);
  for (const name of ['logs/a', 'logs/new', 'linked/new', 'b'])
    expect(() => folder.write(name, 'ours'), name).toThrow('is not ours');
  expect(mine.map(read)).toEqual(['mine', 'mine', 'mine']);
});

describe('a patch', () => {
  const all = ['fix.patch', 'cure.patch', 'migration.md'];

  test.each(['.', 'row'])('in %s stays with its migration until a new patch comes', async (run) => {
    await command({ [run]: [...all, 'fix.json'] });
    await command();
    await command({ [run]: [] });
    await command();
    expect(left()).toEqual(all.map((name) => join(run, name)).sort());
    await command({ [run]: ['fix.patch'] });
    await command();
    expect(left()).toEqual([join(run, 'fix.patch')]);
  });

  test('returns after a usage error, with the report and its record', async () => {
    await command({ '.': [...all, 'report.json'], row: ['report.json'] });
    const mine = put('other/report.json', 'row/notes.txt');
    const before = left().map((name) => [name, read(name)]);
    const error = new UsageError('wrong');
    await expect(command({ '.': ['fix.patch'], row: ['x'], new: ['y'] }, error)).rejects.toBe(
      error,
    );
    expect(left().map((name) => [name, read(name)])).toEqual(before);
    await command();
    expect(left()).toEqual([...all, ...mine].sort());
  });
});

test('the folder of an older release loses only the names that it wrote', async () => {
  const ofRun = [
    'report.json',
    'events.ndjson',
    'clients/ioredis/history.ndjson.gz',
    'logs/f1-before/a.redis.log',
    'nodes/f1.2-after/a.info.txt',
    marker,
  ];
  for (const run of ['.', 'before', 'round-1', 'drain', 'drain/first-run'])
    put(...ofRun.map((name) => join(run, name)));
  fs.writeFileSync(
    join(dir, marker),
    'A report of redis-k8s-chaos. The next run may overwrite it.\n',
  );
  fs.writeFileSync(join(dir, 'suite.json'), '{"rows": [{"id": "drain"}, {"id": ".."}]}');
  const staying = put(
    'notes.txt',
    'logs/mine.log',
    'before/notes.txt',
    'saved/report.json',
    'fix.patch',
    'migration.md',
  );
  await command();
  expect(left()).toEqual(staying);
  await command({ '.': ['fix.patch'] });
  expect(left()).toEqual(staying.filter((name) => name !== 'migration.md'));
});
