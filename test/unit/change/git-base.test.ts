/** Goal: a Git base has the files that a checkout would have. Method: real repositories, git and helm. */
import { execSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parse } from 'yaml';
import { resolveBaseDependencies } from '../../../src/change/base/base-dependencies.ts';
import { openGitBase } from '../../../src/change/base/git-base.ts';
import { describeError, UsageError } from '../../../src/model/errors.ts';
import { Repository } from '../../../src/source/gitops/repository.ts';
import { folderOf } from '../kube/manifest-files.ts';

const { signal } = new AbortController();
const gitConfig = `[user]\nname = Test\nemail = test@example.com\n[init]\ndefaultBranch = main
[protocol "file"]\nallow = always\n[uploadpack]\nallowFilter = true
[maintenance]\nauto = false\n`;
const functions = String.raw`set -e
save() { git add -A; git commit -q --allow-empty -m change; }
put() { mkdir -p "$(dirname "$1")"; printf '%b\n' "$2" > "$1"; }
chart() { put $1/Chart.yaml "apiVersion: v2\nname: $(basename $1)\nversion: $2\ndependencies: [$3]"; }
says() { put $1/templates/a.yaml "says: $2"; }
`;
let home: string;

function sh(script: string): string {
  return execSync(functions + script, { encoding: 'utf8', stdio: 'pipe', timeout: 60_000 }).trim();
}

function enter(folder: string): void {
  process.chdir(join(home, folder));
}

async function inBase(ref: string, script = 'cat app/file'): Promise<string> {
  await using base = await openGitBase(ref, signal);
  return sh(`cd '${base.folder}'; ${script}`);
}

async function refusal(work: Promise<unknown>): Promise<string> {
  const error = await work.catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  return describeError(error);
}

/** Runs the command that the refusal prints, and returns the revision to give then. */
async function followAdvice(ref: string): Promise<string> {
  const message = await refusal(inBase(ref));
  expect(message).toContain('`git ');
  sh(message.split('`')[1] ?? '');
  return /give --base (\S+)$/.exec(message)?.[1] ?? ref;
}

beforeEach(async () => {
  const before = process.cwd();
  home = await folderOf({ '.gitconfig': gitConfig });
  for (const name of Object.keys(process.env)) {
    if (/^(GIT|XDG|HELM)_/.test(name)) vi.stubEnv(name, undefined);
  }
  vi.stubEnv('HOME', home);
  vi.stubEnv('TMPDIR', join(home, 'tmp'));
  sh(`cd; mkdir tmp; git init repo; cd repo; put app/file base; save; git branch topic
    put app/file later; save; git tag -am tag v1; git checkout topic; put app/file head; save`);
  enter('repo');
  return () => {
    process.chdir(before);
    vi.unstubAllEnvs();
    expect(readdirSync(join(home, 'tmp'))).toEqual([]);
  };
});

describe('the files', () => {
  test('are those of the merge base, with the root and remotes of the work tree', async () => {
    sh('git remote add origin https://example.com/team/shop.git');
    enter('repo/app');
    await using base = await openGitBase('main', signal);
    expect(base.commit).toBe(sh('git rev-parse HEAD^'));
    expect(readFileSync(join(base.folder, 'file'), 'utf8')).toBe('base\n');
    const repository = Repository.around(base.folder);
    expect(repository.files).toEqual(['app/file']);
    expect(repository.isAt('https://example.com/fork/shop')).toBe(true);
  });

  test('are none in a new folder', async () => {
    sh('mkdir -p new/deep');
    enter('repo/new/deep');
    expect(await inBase('main', 'ls -A')).toBe('');
  });

  test.each(['"$HOME/tmp"', '"$HOME/tmp/missing"', 'app/file'])(
    'are not written through a link to %s',
    async (target) => {
      sh(`ln -s ${target} new; save; rm new; mkdir -p new/deep`);
      enter('repo/new/deep');
      expect(await refusal(inBase('HEAD'))).toContain('new/deep is no folder in the base');
    },
  );

  test.each([
    'git config --global core.autocrlf true',
    'git config core.symlinks false',
    'put app/.gitattributes "file eol=crlf"',
    'put .git/info/attributes "file eol=crlf"',
    'put ~/.config/git/attributes "file eol=crlf"',
    'rm -rf .git; git init --object-format=sha256',
  ])('equal a checkout after %s', async (setting) => {
    sh(`put .gitattributes 'file export-ignore\nrun export-subst'; put app/run '$Format:%H$'
      chmod +x app/run; ln -s file app/link; ${setting}; save; rm -r app; git checkout .`);
    const listing = 'cksum app/*; ls -F app';
    expect(await inBase('HEAD', listing)).toBe(sh(listing));
  });

  test('are written without a change to the repository or a configured program', async () => {
    sh(`put .gitattributes '* filter=spy'; git clone . empty; save; rm -rf empty; put app/file edited
      put ~/spy '#!/bin/sh\ntouch ${home}/ran'; chmod +x ~/spy
      for hook in post-checkout post-index-change reference-transaction; do cp ~/spy .git/hooks/$hook; done
      for key in filter.spy.smudge filter.spy.clean core.fsmonitor; do git config --global $key ~/spy; done
      git config core.splitIndex true`);
    const state = (): string => sh('find ~ -type f -exec cksum {} + | sort');
    const before = state();
    expect(await inBase('HEAD')).toBe('head');
    expect(state()).toBe(before);
  });

  test("in Git LFS have the clone's content, unless the head has a pointer too", async () => {
    const [kept, missing] = ['ab'.repeat(32), 'cd'.repeat(32)];
    const pointer = (id: string): string =>
      `version https://git-lfs.github.com/spec/v1\noid sha256:${id}\nsize 8`;
    sh(`put .gitattributes '*.bin filter=lfs'; put .git/lfs/objects/ab/ab/${kept} content
      put app/a.bin '${pointer(kept)}'; cp app/a.bin app/skipped.bin; put app/b.bin '${pointer(missing)}'
      chmod +x app/a.bin; save; put app/a.bin content; put app/b.bin other
      git config --global filter.lfs.smudge false; git config --global filter.lfs.required true`);
    enter('repo/app');
    expect(await inBase('HEAD', 'test -x a.bin; cat a.bin skipped.bin b.bin')).toBe(
      ['content', pointer(kept), pointer(missing)].join('\n'),
    );
  });

  test('are complete in a hook of a sparse, linked worktree', async () => {
    sh('git worktree add ../linked; cd ../linked; git sparse-checkout set other; mkdir other');
    enter('linked/other');
    vi.stubEnv('GIT_DIR', join(home, 'repo/.git/worktrees/linked'));
    vi.stubEnv('GIT_INDEX_FILE', join(home, 'tmp/index'));
    expect(await inBase('main', 'cat ../app/file')).toBe('base');
  });
});

describe('a refusal', () => {
  test.each([
    ['true', 'main', 'give --base origin/main'],
    ['true', '--all', 'check its name'],
    ['true', '^HEAD', 'check its name'],
    ['true', '', 'check its name'],
    ['true', 'HEAD~9', 'check its name'],
    ['git checkout --orphan new', 'topic', 'HEAD has no commit'],
    ['git checkout --orphan new; save', 'topic', 'shares no history'],
    ['rm -rf .git', 'main', 'run the command in a clone'],
  ])('after %s of "%s" says: %s', async (script, ref, words) => {
    sh(`git clone . ../clone; cd ../clone; ${script}`);
    enter('clone');
    expect(await refusal(inBase(ref))).toContain(words);
  });

  test('names a missing git', async () => {
    vi.stubEnv('PATH', home);
    expect(await refusal(inBase('main'))).toContain('git is not on PATH');
  });

  const detached = `git checkout --detach; git update-ref refs/pull/1/head topic; git branch -D topic; git checkout main
    git init ../clone; cd ../clone; git remote add origin file://$HOME/repo
    git fetch --no-tags --depth 1 origin refs/pull/1/head; git checkout FETCH_HEAD`;
  describe.each([
    ['single-branch', 'git clone --depth 1 file://$PWD ../clone'],
    ['detached', detached],
  ])('in a shallow, %s clone', (_, clone) => {
    test.each([
      'origin/main',
      'main',
      'v1',
      'HEAD^',
      'origin/main~1',
      '$(git rev-parse main)',
      '$(git rev-parse --short main)',
    ])('has the command that fetches %s', async (words) => {
      const ref = sh(`echo ${words}`);
      sh(clone);
      enter('clone');
      expect(await inBase(await followAdvice(ref))).toBe('base');
    });
  });

  test.each([
    '--single-branch',
    '--depth 1 --no-single-branch',
    '--filter=blob:none',
    '--filter=tree:0',
  ])('has the command that completes a clone with %s', async (flags) => {
    sh(`git clone ${flags} file://$PWD ../clone`);
    enter('clone/app');
    expect(await inBase(await followAdvice('origin/main'), 'cat file')).toBe('base');
  });

  test('comes where a shallow clone shows only an older ancestor', async () => {
    sh(`git checkout -b long main; save; save; save; save; git merge -s ours topic
      git clone --depth 3 --no-single-branch file://$PWD ../clone`);
    enter('clone');
    expect(await inBase(await followAdvice('origin/main'))).toBe('later');
  });
});

describe('the recipe for GitLab', () => {
  const page = join(import.meta.dirname, '../../../docs/reference/base.md');
  const recipe = /^```yaml\n(redis-chaos:.*?)^```/ms.exec(readFileSync(page, 'utf8'))?.[1] ?? '';
  const merge = (branch: string): string =>
    `target=$(git rev-parse HEAD); git merge -q --no-ff -X theirs -m merge ${branch}`;

  test.each([
    ['a merge request pipeline', 'target=', 'base'],
    ['a merged-results pipeline', `git checkout -q --detach main; ${merge('topic')}`, 'later'],
    [
      'a merge train',
      `git checkout -qb ahead main; put app/file ahead; save
      git checkout -q --detach main; ${merge('ahead')}; ${merge('topic')}`,
      'ahead',
    ],
  ])('takes the commit on which %s builds', async (_, pipeline, content) => {
    const [script] = parse(recipe)['redis-chaos'].script;
    const ref = sh(`{ ${pipeline}; } >&2
      CI_MERGE_REQUEST_TARGET_BRANCH_SHA=$target CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git merge-base main topic)
      ${script.replace(/^redis-k8s-chaos run \S+ --base/, 'echo')}`);
    expect(await inBase(ref)).toBe(content);
  });
});

describe('a submodule', () => {
  const both = 'cat lib/file lib/inner/file';
  const bump = '(cd ../lib; put file new; save); git -C lib pull; save';
  beforeEach(() => {
    sh(`cd; git init inner; cd inner; put file inner; save
      cd; git init lib; cd lib; put file old; git submodule add file://$HOME/inner; save
      cd ../repo; git submodule add --name named file://$HOME/lib; git submodule update --init --recursive; save`);
  });

  test.each([bump, 'git rm lib; save', 'git mv lib moved; save'])(
    "has the base's files after %s",
    async (change) => {
      sh(change);
      expect(await inBase('HEAD^', both)).toBe('old\ninner');
    },
  );

  test.each(['', '--recurse-submodules --shallow-submodules'])(
    'is fetched by the printed command in a clone with "%s"',
    async (flags) => {
      sh(`${bump}; git clone ${flags} . ../clone`);
      enter('clone');
      expect(await inBase(await followAdvice('HEAD^'), both)).toBe('old\ninner');
    },
  );

  test('that is not initialised stays empty, unless the change removes it', async () => {
    sh('git clone . ../clone');
    enter('clone');
    expect(await inBase('HEAD', 'ls -A lib')).toBe('');
    sh('git rm lib');
    const message = await refusal(inBase('HEAD'));
    expect(message).toContain('lib is only in the base');
    const [, add, update] = /\((git .*), then (git .*) there\)/.exec(message) ?? [];
    expect(sh(`${add} -q --detach ../base HEAD; cd ../base; ${update} >&2; ${both}`)).toBe(
      'old\ninner',
    );
  });
});

describe.skipIf(spawnSync('helm', ['version']).status !== 0)('chart dependencies', () => {
  const local = '{name: lib, version: 1.0.0, repository: file://../lib}';
  let url: string;
  const cache = (version: string, path = ''): string =>
    `{name: cache, version: ${version}, repository: ${url}${path}}`;

  async function rendered(chart = 'app'): Promise<string[]> {
    await using base = await openGitBase('HEAD', signal);
    await resolveBaseDependencies(chart, base.folder, process.cwd(), signal);
    return [...(sh(`helm template '${base.folder}/app'`).match(/(?<=says: ).*/g) ?? [])].sort();
  }

  // Helm starts slowly, so the charts are packed once.
  let published: string;
  beforeAll(() => {
    published = mkdtempSync(join(tmpdir(), 'rkc-charts-'));
    sh(`cd '${published}'
      for v in 1.0.0 1.1.0; do chart cache $v; says cache $v; helm package cache -d served; done
      helm repo index served`);
    return () => rmSync(published, { recursive: true });
  });

  beforeEach(async () => {
    sh(`put .gitignore '*.tgz'; chart lib 1.0.0; says lib old; mkdir app/charts
      cp -R '${published}/.' ~`);
    const server = createServer((request, response) => {
      const file = join(home, 'served', request.url ?? '');
      if (existsSync(file)) response.end(readFileSync(file));
      else response.writeHead(503).end();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => server[Symbol.asyncDispose]());
    await once(server, 'listening');
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });

  test("come from the work tree's archives, but a local one from the base", async () => {
    sh(`chart app 1.0.0 '${cache('1.x.x', '/down')}, ${local}'; save
      cp ~/served/cache-1.0.0.tgz app/charts; says lib new; helm package lib -d app/charts`);
    expect(await rendered()).toEqual(['1.0.0', 'old']);
  });

  test("are downloaded in the locked version, without a change to Helm's configuration", async () => {
    sh(`chart app 1.0.0 '${cache('1.x.x')}'; put app/Chart.lock 'dependencies: [${cache('1.0.0')}]'
      save; cp ~/served/cache-1.1.0.tgz app/charts`);
    const before = sh('find ~ -type f');
    expect(await rendered()).toEqual(['1.0.0']);
    expect(sh('find ~ -type f')).toBe(before);
  });

  test("are not taken from another vendor's namesake", async () => {
    sh(`chart app 1.0.0 '${cache('1.1.0')}'; save; chart app 1.0.0 '${cache('1.1.0', '/other')}'
      says ~/cache other; helm package ~/cache -d app/charts`);
    expect(await rendered()).toEqual(['1.1.0']);
  });

  test('are built at every depth for a GitOps release that the change removes', async () => {
    sh(`chart app 1.0.0 '${local}'; chart lib 1.0.0 '${cache('1.0.0')}'
      put helmfile.yaml 'releases:\n- name: app\n  chart: ./app'; save; rm -r app lib helmfile.yaml`);
    expect(await rendered('helmfile.yaml')).toEqual(['1.0.0', 'old']);
  });

  test("are packed without a submodule's .git", async () => {
    sh(
      `chart app 1.0.0 '${local}'; says lib 'git-{{ .Files.Get ".git/config" | len }}'; (cd lib; git init; save); save`,
    );
    expect(await rendered()).toEqual(['git-0']);
  });

  test('are a usage error when they cannot be had', async () => {
    for (const script of [
      `chart app 1.0.0 '${cache('2.0.0')}'`,
      `chart app 1.0.0 '${cache('1.0.0', '/down')}'`,
      `chart app 1.0.0 '${local}'; rmdir app/charts; ln -s ~/tmp app/charts`,
    ]) {
      sh(`${script}; save`);
      expect(await refusal(rendered())).toContain("the base's chart app cannot be resolved");
    }
  });

  test('are left alone for what is no folder of the base', async () => {
    sh(`chart app 1.0.0; save; chart app 1.0.0 '${local}'`);
    for (const chart of [
      'vendor/redis',
      'oci://localhost/redis',
      'new.yaml',
      join(home, 'repo/app'),
    ]) {
      expect(await rendered(chart)).toEqual([]);
    }
    expect(readdirSync('app/charts')).toEqual([]);
  });
});
