/** Makes the jobs of the workflow that `init` writes with the command, and times each. */
import { execFile, execFileSync } from 'node:child_process';
import { appendFileSync, cpSync } from 'node:fs';
import { join } from 'node:path';

const jobDeadlineMs = 3_600_000;

/**
 * @param dir has the folders `base` and `change`, which this commits
 * @param words the arguments of Node for the whole check
 * @returns the result, and the longest path as if each job had its own runner
 */
export async function checkInJobs(
  dir: string,
  words: readonly string[],
  atOnce: number,
): Promise<string> {
  const user = ['-c', 'user.name=measure', '-c', 'user.email=measure@localhost'];
  for (const side of ['base', 'change'])
    for (const args of [['init'], ['add', '.'], ['commit', '--message', side]])
      execFileSync('git', [...user, ...args], { cwd: join(dir, side), stdio: 'pipe' });

  function job(...flags: string[]): Promise<{ stdout: string; seconds: number }> {
    const startMs = performance.now();
    const options = { cwd: join(dir, 'change'), timeout: jobDeadlineMs, maxBuffer: 1e9 };
    return new Promise((done) => {
      execFile(
        process.execPath,
        [...words, '--parts', '../parts', ...flags],
        options,
        (_, stdout, stderr) => {
          appendFileSync(join(dir, 'log.txt'), stderr);
          done({ stdout, seconds: Math.round((performance.now() - startMs) / 1000) });
        },
      );
    });
  }

  const path: number[] = [];
  let longest = 0;
  for (const matrix of ['first', 'second']) {
    const plan = await job('--count-parts', '--json');
    path.push(plan.seconds);
    const { length }: string[] = JSON.parse(plan.stdout).wanted;
    if (length === 0) break;
    const queue = Array.from({ length }, (_, at) => at + 1);
    const seconds: number[] = [];
    const work = async (): Promise<void> => {
      for (let part = queue.shift(); part; part = queue.shift()) {
        const folder = `../uploads/${matrix}-${part}`;
        seconds.push((await job('--part', `${part}/${length}`, '--report-dir', folder)).seconds);
      }
    };
    await Promise.all(Array.from({ length: atOnce }, work));
    cpSync(join(dir, 'uploads'), join(dir, 'parts'), { recursive: true });
    path.push(Math.max(...seconds));
    longest = Math.max(longest, ...seconds);
  }
  const { stdout, seconds } = await job();
  path.push(seconds);
  const ratio = path.reduce((sum, one) => sum + one) / longest;
  return `${path.join(' + ')} s, ${ratio.toFixed(2)} times the longest deployment\n${stdout}`;
}
