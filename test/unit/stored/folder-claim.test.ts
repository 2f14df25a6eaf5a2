import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { UsageError } from '../../../src/model/errors.ts';
import { marker } from '../../../src/platform/own-files.ts';
import { usingReportFolder } from '../../../src/stored/folder-claim.ts';
import { checkReportFolder, openReportFolder } from '../../../src/stored/report-folder.ts';
import { foldersBelow } from '../../../src/stored/stored-reports.ts';
import { openWorkspace, startTool, type Workspace } from '../../support/run-tool.ts';
import { redis } from '../action/pull-request.ts';

/** Goal: neither a second command nor a usage error costs a report. */

let workspace: Workspace;
let dir: string;
beforeEach(() => {
  workspace = openWorkspace();
  dir = workspace.reportDir;
  return () => workspace[Symbol.dispose]();
});

/** Another process, which keeps the folder until its standard input ends. */
async function startOwner(folder: string) {
  const source = (name: string) => import.meta.resolve(`../../../src/stored/${name}.ts`);
  const script = `
    const { usingReportFolder } = await import('${source('folder-claim')}');
    const { openReportFolder } = await import('${source('report-folder')}');
    await usingReportFolder(process.argv[1], async () => {
      openReportFolder(process.argv[1]).write('row/events.ndjson', 'mine');
      console.log('open');
      await new Promise((resolve) => process.stdin.resume().on('end', resolve));
    });
    console.log('released');
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script, folder]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = once(child, 'exit').then(() => Promise.reject(new Error('the owner ended')));
  await Promise.race([once(child.stdout, 'data'), exited]);
  return child;
}

function contents(folder: string): Record<string, string> {
  const names = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const isFile = (name: string) => fs.statSync(join(folder, name)).isFile();
  return Object.fromEntries(
    names.map((name) => [name, isFile(name) ? fs.readFileSync(join(folder, name), 'latin1') : '']),
  );
}

function writeEarlierReport(): Promise<void> {
  return usingReportFolder(dir, async () => {
    for (const path of [dir, join(dir, 'before')]) {
      const folder = openReportFolder(path);
      folder.useReserve();
      folder.write('report.json', 'earlier');
    }
  });
}

test("a link in the marker's place is replaced, and its target stays", async () => {
  const target = join(workspace.dir, 'notes.txt');
  fs.writeFileSync(target, 'mine');
  fs.mkdirSync(dir, { recursive: true });
  fs.symlinkSync(target, join(dir, marker));
  await usingReportFolder(dir, async () => openReportFolder(dir).write('report.json', 'new'));
  expect(fs.readFileSync(target, 'utf8')).toBe('mine');
  expect(fs.lstatSync(join(dir, marker)).isFile()).toBe(true);
});

describe('a folder in use', () => {
  test('is refused to a second command, and keeps its files', async () => {
    const { pid } = await startOwner(dir);
    fs.writeFileSync(join(workspace.dir, 'redis.yaml'), redis);
    const args = ['fix', '--manifests', 'redis.yaml', '--lint-only'];
    const { exitCode, stderr } = await startTool(workspace, args).result;
    expect(stderr).toContain(`report is in use by another command (process ${pid})`);
    expect(exitCode).toBe(64);
    expect(fs.readFileSync(join(dir, 'row/events.ndjson'), 'utf8')).toBe('mine');
  });

  test('is not emptied through a link, its parent or its subfolder, but may get a new subfolder', async () => {
    openReportFolder(dir);
    const own = join(dir, 'own');
    await startOwner(own);
    fs.writeFileSync(join(own, 'row', marker), '');
    fs.symlinkSync(own, join(workspace.dir, 'link'));
    for (const path of [join(workspace.dir, 'link'), dir, join(own, 'row')])
      expect(() => openReportFolder(path), path).toThrow('is in use');
    expect(() => checkReportFolder(join(own, 'new'))).not.toThrow();
  });

  test('is free as a copy, after a reboot, and for another process with the same pid', async () => {
    await startOwner(dir);
    const copy = join(workspace.dir, 'copy');
    fs.cpSync(dir, copy, { recursive: true });
    expect(() => checkReportFolder(copy)).not.toThrow();
    const text = fs.readFileSync(join(dir, marker), 'utf8');
    for (const field of ['"place":"', '"startTicks":']) {
      fs.writeFileSync(join(dir, marker), text.replace(field, `${field}1`));
      expect(() => checkReportFolder(dir), field).not.toThrow();
    }
    fs.writeFileSync(join(dir, marker), text);
    expect(() => checkReportFolder(dir)).toThrow('is in use');
  });

  test('is free once the command has ended, although a caller of the API lives on', async () => {
    const owner = await startOwner(dir);
    owner.stdin.end();
    await once(owner.stdout, 'data');
    expect(() => checkReportFolder(dir)).not.toThrow();
  });

  test('is free once its owner was killed, and the earlier report does not pass for a result', async () => {
    await writeEarlierReport();
    const owner = await startOwner(dir);
    owner.kill('SIGKILL');
    await once(owner, 'exit');
    expect(() => checkReportFolder(dir)).not.toThrow();
    expect(() => foldersBelow(dir, ['report.json'])).toThrow('contains no report.json');
  });

  test("is open to the command's nested runs and its jobs", async () => {
    const row = join(dir, 'row');
    await usingReportFolder(dir, async () => {
      openReportFolder(dir);
      await usingReportFolder(dir, async () => openReportFolder(dir));
      await usingReportFolder(row, async () => openReportFolder(row));
      await startOwner(row);
      expect(fs.readFileSync(join(dir, marker), 'utf8')).toContain(`"pid":${process.pid}`);
    });
  });
});

describe('a late error', () => {
  const failing = (folder: string, error: Error, name = 'events.ndjson') =>
    expect(
      usingReportFolder(folder, async () => {
        openReportFolder(folder).write(name, 'new');
        throw error;
      }),
    ).rejects.toBe(error);

  test('of usage leaves the earlier report', async () => {
    await writeEarlierReport();
    const before = contents(dir);
    await failing(dir, new UsageError('wrong'));
    expect(contents(dir)).toEqual(before);
  });

  test('of usage leaves no new folder, and an empty one empty', async () => {
    fs.mkdirSync(dir);
    await failing(join(dir, 'a/b'), new UsageError('wrong'));
    await failing(dir, new UsageError('wrong'));
    expect(contents(dir)).toEqual({});
  });

  test.each([
    ['of usage after a finished run', new UsageError('wrong'), 'report.json'],
    ['of another kind', new Error('broken'), 'events.ndjson'],
  ])('%s leaves only the new files', async (_, error, name) => {
    await writeEarlierReport();
    await failing(dir, error, name);
    expect(Object.keys(contents(dir)).sort()).toEqual([marker, '.reserve', name]);
    expect(contents(dir)[name]).toBe('new');
  });

  test.each(['run', 'suite', 'fix'])(
    'that the provider finds in %s changes no file',
    async (command) => {
      await writeEarlierReport();
      fs.writeFileSync(join(workspace.dir, 'redis.yaml'), redis);
      const kubeconfig = '{apiVersion: v1, kind: Config, clusters: [], contexts: [], users: []}';
      fs.writeFileSync(join(workspace.dir, 'empty.yaml'), kubeconfig);
      const before = contents(dir);
      const flags =
        '--manifests redis.yaml --provider kubeconfig --kubeconfig empty.yaml --allow-context c';
      const { exitCode, stdout, stderr } = await startTool(workspace, [
        command,
        ...flags.split(' '),
      ]).result;
      expect(stderr).toContain('the kubeconfig has no context');
      expect([exitCode, stdout]).toEqual([64, '']);
      expect(contents(dir)).toEqual(before);
    },
  );
});
