import { globSync, lstatSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { identify, isAlive } from '../platform/process-identity.ts';
import { draftFolderPrefix } from './draft-paths.ts';

/** A private folder with a mark that tells `clean` which process needs it. */
export function newDraftFolder(
  prefix = draftFolderPrefix(),
  { pid, startTicks } = identify(process.pid),
): string {
  const folder = mkdtempSync(prefix);
  writeFileSync(join(folder, `owner-${pid}-${startTicks ?? ''}`), '');
  return folder;
}

/** Removes and returns those that this user's killed processes left, because they may hold Secrets. */
export function removeDeadDrafts(prefix = draftFolderPrefix()): readonly string[] {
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
