import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Writes a copy of BusyBox that is only a shell. Debian's build runs its own applets before anything
 * on PATH, and has no switch for that. Scripts would miss the image's stand-ins, and get an nc without
 * -z and a setpriv that cannot change the user. So the copy's table of applets loses their names.
 * @returns its path; null without BusyBox, or if the copy does not behave as that shell
 */
export function writeBusyboxShell(busybox: string | null, folder: string): string | null {
  if (busybox === null) return null;
  const shell = join(folder, 'sh');
  try {
    const list = execFileSync(busybox, ['--list'], { encoding: 'latin1', timeout: 10_000 });
    const names = list.trim().split('\n');
    const program = readFileSync(busybox);
    program.write(names.map(hidden).join('\0'), program.indexOf(names.join('\0')), 'latin1');
    writeFileSync(shell, program, { mode: 0o755 });
  } catch {
    return null; // a build without that list or table
  }
  const options = { env: { PATH: '/nowhere' }, timeout: 10_000 };
  const trial = spawnSync(shell, ['-c', 'command -v grep || echo none'], options);
  return String(trial.stdout) === 'none\n' ? shell : null;
}

/** A name with a slash is never looked up. The table is searched in order, so the shell's names keep their places. */
function hidden(name: string): string {
  if (name === 'ash' || name === 'sh') return name;
  return (name < 'ash' ? '/' : name < 'sh' ? 'b' : '~').padEnd(name.length, '/');
}

/** Alpine builds the shell so that `. NAME` also looks in the working folder. Debian does not. */
export function missesSourcedFile(log: string): boolean {
  return /: (\.|source): line \d+: [^/\n]+: not found$/m.test(log);
}
