import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The release that the benchmarks of the checker and of kind compare with. */
export const baselineRelease = '11f00d1b';

/** 1.3.0, which the benchmarks of lint and of replaced images compare with. */
export const release130 = '5193963e';

/** 1.4.0, which the benchmark of the tests compares with. */
export const release140 = 'c087de49';

/** 1.6.0, which the benchmarks of a chart and of starved runs compare with. */
export const release160 = 'f47e1052';

/** 1.7.0, from which the hardened set-ups are upgraded in a test, and which aimed at no election. */
export const release170 = '9fa01e2d';

/** 1.8.0, which the benchmark of redaction compares with. */
export const release180 = '4fc3ec93';

export interface Release extends Disposable {
  /** Its command, to be run with `node`. */
  readonly cli: string;
}

/**
 * Unpacks the runnable files of a commit from git into a temporary folder, which disposing removes.
 * @throws Error when this clone lacks the commit
 */
export function unpackRelease(commit: string = baselineRelease): Release {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-release-'));
  const remove = () => rmSync(dir, { recursive: true, force: true });
  const archive = join(dir, 'release.tar');
  const options = { cwd: join(import.meta.dirname, '..'), timeout: 60_000 };
  try {
    // By exclusion, because not every release has the same folders.
    const files = [':!src', ':!test', ':!docs'];
    execFileSync('git', ['archive', '--output', archive, commit, ...files], options);
    execFileSync('tar', ['-xf', archive, '-C', dir], options);
  } catch (cause) {
    remove();
    throw new Error(`cannot unpack ${commit}; in a shallow clone, run git fetch --unshallow`, {
      cause,
    });
  }
  return { cli: join(dir, 'dist', 'cli.cjs'), [Symbol.dispose]: remove };
}
