/** Temporary folders that may hold secrets. Each has a mark that tells `clean` which process needs it. */
import { globSync, lstatSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { identify, isAlive } from './process-identity.ts';

export function privateFolderPrefix(): string {
  return join(tmpdir(), 'rkc-helm-');
}

/** An empty folder that only this user can read, and that is deleted at the end of the scope. */
export function privateFolder(): { readonly path: string } & AsyncDisposable {
  const marked = newMarkedFolder(privateFolderPrefix());
  const path = join(marked, 'files');
  mkdirSync(path, { mode: 0o700 });
  return { path, [Symbol.asyncDispose]: () => rm(marked, { recursive: true, force: true }) };
}

export function newMarkedFolder(
  prefix: string,
  { pid, startTicks } = identify(process.pid),
): string {
  const folder = mkdtempSync(prefix);
  writeFileSync(join(folder, `owner-${pid}-${startTicks ?? ''}`), '');
  return folder;
}

/** Removes and returns the marked folders that this user's killed processes left. */
export function removeDeadFolders(prefix: string): readonly string[] {
  const cwd = dirname(prefix);
  const dead = globSync(`${basename(prefix)}??????/owner-*`, { cwd }).flatMap((mark) => {
    const [, pid, ticks] = /-(\d+)-(\d*)$/.exec(mark) ?? [];
    if (!pid || isAlive({ pid: Number(pid), startTicks: ticks ? Number(ticks) : null })) return [];
    const folder = join(cwd, dirname(mark));
    return lstatSync(folder, { throwIfNoEntry: false })?.uid === process.getuid?.() ? folder : [];
  });
  for (const folder of dead) rmSync(folder, { recursive: true, force: true });
  return dead;
}
