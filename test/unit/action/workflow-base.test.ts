import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';

/** A pull request of two commits, merged into a base branch that has moved on. */
const history = `git init -q -b main origin; cd origin
git config user.name test; git config user.email test@example.invalid
commit() { git commit -q --allow-empty -m "$1"; }
echo '*.png filter=lfs' > .gitattributes; echo pointer > logo.png; git add .
commit old; git switch -qc feature; commit one; commit two
git switch -q main; commit tip
git switch -qc merged; git merge -q --no-ff -m merged feature
git switch -qc updated feature; git merge -q --no-ff -m updated main`;

/** A runner's LFS filter in a private repository: without a token, it can only leave the pointer. */
const lfsFilter = `git config filter.lfs.required true; git config filter.lfs.clean cat
git config filter.lfs.smudge '[ "$GIT_LFS_SKIP_SMUDGE" = 1 ] && cat'`;

test.each([
  ['pull-request', 'redis-chaos'],
  ['upgrade', 'upgrade'],
])(
  '%s.yml takes the first parent of the merge commit, and of no other, without LFS downloads',
  (name, job) => {
    const file = join(import.meta.dirname, '..', '..', '..', 'workflows', `${name}.yml`);
    const [checkout, { run, env }] = parse(readFileSync(file, 'utf8')).jobs[job].steps;
    const cwd = mkdtempSync(join(tmpdir(), 'rkc-base-'));
    onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
    const sh = (script: string) =>
      spawnSync('sh', ['-ec', script], {
        cwd,
        env: { ...env, PATH: process.env.PATH },
        encoding: 'utf8',
      });
    const baseOf = (ref: string, head: string) =>
      sh(`HEAD_SHA=$(git -C origin rev-parse ${head})
git clone -q --depth ${checkout.with['fetch-depth']} -b ${ref} "file://$PWD/origin" ${ref}; cd ${ref}
${lfsFilter}
${run}
git -C .redis-chaos-base log -1 --format=base=%s`);
    sh(history);
    expect(baseOf('merged', 'feature').stdout).toContain('base=tip');
    // A self-hosted runner cleans the checkout, and Git still remembers the worktree.
    expect(sh(`cd merged; git clean -ffdx\n${run}`).status).toBe(0);
    const refused = { status: 1, stdout: expect.stringContaining('::error::HEAD must be') };
    expect(baseOf('feature', 'main')).toMatchObject(refused);
    expect(baseOf('updated', 'updated')).toMatchObject(refused);
  },
);
