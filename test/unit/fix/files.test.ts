import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type FixOptions, fix } from '../../../src/api.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { writeIfAllowed } from '../../../src/fix/fix.ts';
import { readInput } from '../../../src/fix/input.ts';
import { writeFixPage } from '../../../src/fix/page.ts';
import { Patching } from '../../../src/fix/patching.ts';
import { fixResultLines } from '../../../src/fix/text.ts';
import { writeChanges } from '../../../src/fix/user-files.ts';
import { openDraft } from '../../../src/patch/draft.ts';
import { draftFolderPrefix, withOwnPaths } from '../../../src/patch/draft-paths.ts';
import { writeOwnFile } from '../../../src/platform/own-files.ts';
import { plainText } from '../../../src/report/text/terminal-lines.ts';
import { writeServer } from '../../support/fixable-server.ts';
import { reportOf } from '../action/report.ts';

function emptyFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'rkc-fix-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function repository(...directives: readonly string[]) {
  const root = emptyFolder();
  const manifests = writeServer(root, ...directives);
  const lintOnly = (more: FixOptions = {}) =>
    fix({ manifests, lintOnly: true, reportDir: join(root, 'report'), ...more });
  return { root, manifests, lintOnly };
}

const neverSynced = ['appendonly yes', 'appendfsync no'];

test('--lint-only writes an unverified patch, which stays once it is applied and none is needed', async () => {
  const { root, lintOnly } = repository(...neverSynced);
  const progress = [];
  const result = await lintOnly({ onProgress: (line) => progress.push(line) });
  expect(progress).toEqual([expect.stringContaining('redis for aof-never-synced')]);
  expect(result).toMatchObject({
    verdict: 'pass',
    patch: { isVerified: false },
    changes: [{ provedBy: 'lint' }],
    migrations: [],
  });
  expect(result.notes.join()).toContain('restart the pods of StatefulSet redis');
  const patch = () => readFileSync(join(root, 'report/fix.patch'), 'utf8');
  const written = patch();
  execFileSync('git', ['apply', 'report/fix.patch'], {
    cwd: root,
    env: { PATH: process.env.PATH },
  });
  expect((await lintOnly()).patch).toBeNull();
  expect(patch()).toBe(written);
});

test('the page has the figures of both runs, and the diff as text without a password', async () => {
  const { root, lintOnly } = repository(
    'requirepass Zq81xK7p',
    '# <i>',
    'appendfsync no',
    'appendonly yes',
  );
  const dir = join(root, 'report');
  const runs = [
    ['before', 'fail'],
    ['round-1', 'pass'],
  ].map(([name, verdict]) => ({ name, verdict }));
  const result = { ...(await lintOnly()), runs };
  for (const { name, verdict } of runs) {
    writeOwnFile(join(dir, name, 'report.json'), JSON.stringify(reportOf({ verdict })));
    writeOwnFile(join(dir, name, 'report.html'), '<main>');
  }
  writeFixPage(dir, result);
  const page = readFileSync(join(dir, 'index.html'), 'utf8');
  expect(page).toMatch(
    /Failed → Passed.*href="fix.patch".*&lt;i&gt;.*"fail">- +appendfsync no.*"round-1\/report.html"/s,
  );
  expect(page).not.toContain('Zq81xK7p');
  expect(result.page).toBeUndefined();
  expect(fixResultLines({ ...result, runs: [], page: 'r/index.html' }).at(-1)).toBe(
    'page: r/index.html',
  );
});

test('the cure comes first and then its migration, and a cache gets no persistence', async () => {
  const { lintOnly } = repository('save ""');
  const result = await lintOnly();
  expect(result.migrations).toHaveLength(1);
  expect(plainText(fixResultLines(result))).toMatch(
    /^PASS.*\nCure.*Needs a migration.*migration\.md/s,
  );
  expect((await lintOnly({ loss: 'any' })).patch).toBeNull();
});

test.each([
  ['kind: ConfigMap', '$&\nimmutable: true', 'ConfigMap redis has to be deleted'],
  ['dir /data', '$&\n    maxmemory 1gb', 'An existing claim grows only if'],
])('an immutable field after %s gets its trap, and no untested step', async (from, to, step) => {
  const { manifests, lintOnly } = repository(...neverSynced);
  writeFileSync(manifests, readFileSync(manifests, 'utf8').replace(from, to));
  const { migrations, procedure } = await lintOnly({
    only: ['aof-never-synced', 'claim-too-small'],
  });
  expect(migrations.flatMap(({ steps }) => steps)[0]).toContain(step);
  expect(procedure.isTested).toBe(false);
});

test.each([
  ['OnDelete', true],
  ['RollingUpdate', false],
])('new arguments with %s need a restart by hand: %s', async (type, isNeeded) => {
  const { manifests, lintOnly } = repository('appendonly yes');
  const text = readFileSync(manifests, 'utf8').replace(
    '/conf/redis.conf',
    '$&, --appendfsync, "no"',
  );
  writeFileSync(manifests, `${text}  updateStrategy: {type: ${type}}\n`);
  expect((await lintOnly()).notes.join().includes('restart the pods')).toBe(isNeeded);
});

test('a note names a patched file that is generated', async () => {
  const { manifests, lintOnly } = repository(...neverSynced);
  expect((await lintOnly()).notes.join()).not.toContain('generated');
  writeFileSync(manifests, `# DO NOT EDIT.\n${readFileSync(manifests, 'utf8')}`);
  expect((await lintOnly()).notes.join()).toContain('redis.yaml is marked as generated');
});

test('a harmful patch comes without the command that applies it', async () => {
  const { patch, ...rest } = await repository(...neverSynced).lintOnly();
  const screen = (isHarmful: boolean) =>
    plainText(fixResultLines({ ...rest, patch: patch && { ...patch, isHarmful } }));
  expect(screen(false)).toContain('apply: git');
  expect(screen(true)).not.toContain('apply: git');
});

test.each<[FixOptions, string]>([
  [{ flags: { existing: true } }, 'not a running set-up'],
  [{ manifests: undefined }, 'a set-up of your own'],
  [{ manifests: '-' }, 'standard input'],
  [{ only: ['curre'] }, 'did you mean'],
  [{ only: [] }, 'expected cure or'],
  [{ only: 'cure' }, 'a list of strings'],
  [{ write: true }, 'needs a verified patch'],
  [{ flags: { 'to-manifests': 'next' } }, 'without an upgrade'],
  [{ lintOnly: false, flags: { 'must-fail': 'data-kept' } }, 'cannot verify'],
])('%j is refused', async (options, message) => {
  await expect(repository().lintOnly(options)).rejects.toThrow(message);
});

test.each([
  ['nothing', []],
  ['redis.yaml', ['redis.yaml changed while fix ran']],
  ['new.yaml', ['the set-up changed while fix ran']],
])('an edit of %s during the runs gives the objections %j', async (name, reasons) => {
  const { root } = repository(...neverSynced);
  const request = parseArguments(['fix', '--manifests', root, '--report-dir', emptyFolder()]);
  if (request.command !== 'fix') throw new Error('not fix');
  const { signal } = new AbortController();
  const input = await readInput(request, signal);
  const draft = await openDraft(input.plan, input.source.where, signal);
  onTestFinished(draft.remove);
  const patching = new Patching(input, draft);
  await patching.extend();
  appendFileSync(join(root, name), '---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n');
  const { objections = [] } = await patching.reviewOriginals(signal);
  expect(objections.map(({ reason }) => reason)).toEqual(reasons);
  expect(draft.changes()).toHaveLength(1);
});

test.each([
  [true, 0, true],
  [false, 0, false],
  [true, 1, false],
])(
  '--write with verified %s and %d migrations writes: %s',
  async (isVerified, count, isWritten) => {
    const { root, lintOnly } = repository('save ""');
    const { patch, migrations, ...rest } = await lintOnly();
    const result = {
      ...rest,
      patch: patch && { ...patch, isVerified },
      migrations: migrations.slice(0, count),
    };
    const changes = () => [{ path: 'new', before: null, after: '' }];
    expect(writeIfAllowed(result, { root, changes }).patch?.isWritten).toBe(isWritten);
    expect(readdirSync(root).includes('new')).toBe(isWritten);
  },
);

test('files are written all or none, and keep their mode', () => {
  const root = emptyFolder();
  const file = join(root, 'a');
  writeFileSync(file, 'old', { mode: 0o700 });
  symlinkSync('nowhere', join(root, 'broken'));
  const good = [
    { path: 'a', before: 'old', after: 'new' },
    { path: 'sub/b', before: null, after: 'new' },
  ];
  for (const path of ['broken', 'broken/c', 'sub']) {
    expect(writeChanges(root, [...good, { path, before: null, after: '' }])).toContain(
      path.split('/')[0],
    );
    expect([readdirSync(root), readFileSync(file, 'utf8')]).toEqual([['a', 'broken'], 'old']);
  }
  expect(writeChanges(root, good)).toBeNull();
  expect([readdirSync(root), readFileSync(file, 'utf8')]).toEqual([['a', 'broken', 'sub'], 'new']);
  expect(statSync(file).mode & 0o777).toBe(0o700);
});

test('a written file stays the same file, so it keeps its owner and its ACL', () => {
  const root = emptyFolder();
  const file = join(root, 'a');
  writeFileSync(file, 'the old text');
  const { ino } = statSync(file);
  expect(writeChanges(root, [{ path: 'a', before: 'the old text', after: 'né' }])).toBeNull();
  expect([statSync(file).ino, readFileSync(file, 'utf8')]).toEqual([ino, 'né']);
});

test('a file with another hard link is left to its owner', () => {
  const [root, outside] = [emptyFolder(), emptyFolder()];
  const changes = ['a', 'b'].map((path) => ({ path, before: 'old', after: 'new' }));
  for (const { path } of changes) writeFileSync(join(root, path), 'old');
  linkSync(join(root, 'b'), join(outside, 'b'));
  expect(writeChanges(root, changes)).toContain('b has another hard link');
  expect(changes.map(({ path }) => readFileSync(join(root, path), 'utf8'))).toEqual(['old', 'old']);
});

test("a path of the private copy becomes the user's own", () => {
  const copy = `${draftFolderPrefix()}a1B2c3`;
  expect(withOwnPaths(`${copy}${process.cwd()}/a.yaml:3, ../..${copy}/srv/b, ${copy}/srv/c`)).toBe(
    'a.yaml:3, /srv/b, /srv/c',
  );
});

test("the command that applies a patch works in the user's subfolder", async () => {
  const { manifests, lintOnly } = repository(...neverSynced);
  const [before, result] = [readFileSync(manifests, 'utf8'), await lintOnly()];
  const cwd = join(result.patch?.root ?? expect.fail(), 'app');
  mkdirSync(cwd);
  const [, command = ''] = /^apply: (.*)/m.exec(plainText(fixResultLines(result, cwd))) ?? [];
  execFileSync('sh', ['-c', command], { cwd });
  expect(readFileSync(manifests, 'utf8')).not.toBe(before);
});
