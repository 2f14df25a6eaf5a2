/**
 * A command's claim on its report folder. The claim keeps other commands out, and lets a usage error
 * that only the cluster reveals leave the folder as it was.
 */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { kernelId } from '../platform/kernel-clock.ts';
import { identify, isAlive } from '../platform/process-identity.ts';

/** Marks a folder as ours, so that a later run may overwrite it. A second line names its owner. */
export const marker = '.redis-k8s-chaos';
const markerText = 'A report of redis-k8s-chaos. The next run may overwrite it.\n';

/** The subfolder that keeps hard links to the earlier report's files while the command runs. */
export const earlierFolder = '.earlier';

interface Claim {
  /** The outermost folder that did not exist. */
  readonly created: string | undefined;
  readonly wasMarked: boolean;
  canRestore: boolean;
}

/** By absolute path; null until the command first changes the folder. */
const claims = new Map<string, Claim | null>();

/** Does `work`, which may open the report folder `path`, also several times. */
export async function usingReportFolder<T>(path: string, work: () => Promise<T>): Promise<T> {
  const folder = resolve(path);
  if (claims.has(folder)) return work();
  claims.set(folder, null);
  let isRefused = false;
  try {
    return await work();
  } catch (error) {
    isRefused = error instanceof UsageError;
    throw error;
  } finally {
    const claim = claims.get(folder);
    claims.delete(folder);
    try {
      if (claim) release(folder, claim, isRefused);
    } catch {
      // The folder is gone, or not empty. That must not replace the command's result.
    }
  }
}

/** Creates and marks a folder. Within `usingReportFolder`, it also claims the folder. */
export function claimFolder(folder: string): void {
  const created = fs.mkdirSync(folder, { recursive: true });
  const wasMarked = fs.existsSync(join(folder, marker));
  const owner = claims.has(folder) && { ...identify(process.pid), place: folderIdentity(folder) };
  writeMarker(folder, owner ? `${JSON.stringify(owner)}\n` : '');
  if (claims.get(folder) === null)
    claims.set(folder, { created, wasMarked, canRestore: linkEarlierFiles(folder) });
}

/** Replaces the file, because a checkout may have a link in its place. */
function writeMarker(folder: string, ownerLine: string): void {
  const draft = join(folder, `${marker}.${randomUUID()}`);
  try {
    fs.writeFileSync(draft, markerText + ownerLine, { flag: 'wx' });
    fs.renameSync(draft, join(folder, marker));
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

/** @throws UsageError if a living command has this folder, one around it or one inside it */
export function refuseUsedFolder(path: string): void {
  const around = [fs.realpathSync(path)];
  for (let at = around[0] ?? ''; at !== dirname(at); at = dirname(at)) around.push(dirname(at));
  const owners = around.flatMap(livingOwner);
  // A job is a child process of its command.
  if (owners.some((pid) => pid === process.pid || pid === process.ppid)) return;
  const inside = fs.globSync(`**/${marker}`, { cwd: path }).map((one) => dirname(join(path, one)));
  const [pid] = [...owners, ...inside.flatMap(livingOwner)];
  if (pid === undefined) return;
  throw new UsageError(
    `the report folder ${path} is in use by another command (process ${pid}); wait for that command, or name another folder with --report-dir`,
  );
}

/** Differs for a copy of the folder, on another machine, and after a reboot. */
function folderIdentity(folder: string): string {
  const { dev, ino } = fs.statSync(folder, { bigint: true });
  return `${kernelId()} ${dev} ${ino}`;
}

function livingOwner(folder: string): number[] {
  try {
    const owner = JSON.parse(fs.readFileSync(join(folder, marker), 'utf8').split('\n')[1] ?? '');
    return owner.place === folderIdentity(folder) && isAlive(owner) ? [owner.pid] : [];
  } catch {
    return [];
  }
}

/** @returns false on a file system without hard links or without space */
function linkEarlierFiles(folder: string): boolean {
  try {
    fs.rmSync(join(folder, earlierFolder), { recursive: true, force: true });
    for (const entry of fs.readdirSync(folder, { recursive: true, withFileTypes: true })) {
      const name = relative(folder, join(entry.parentPath, entry.name));
      if (entry.isDirectory() || name === marker) continue;
      const link = join(folder, earlierFolder, name);
      fs.mkdirSync(dirname(link), { recursive: true });
      fs.linkSync(join(folder, name), link);
    }
    return true;
  } catch {
    return false;
  }
}

function release(folder: string, claim: Claim, isRefused: boolean): void {
  const remove = (name: string) => fs.rmSync(join(folder, name), { recursive: true, force: true });
  const earlier = join(folder, earlierFolder);
  // A run that has finished keeps its report. An earlier report has a second link.
  const isNew = (name: string) => fs.statSync(join(folder, name)).nlink === 1;
  const restores =
    isRefused && claim.canRestore && !fs.globSync('{,*/}report.json', { cwd: folder }).some(isNew);
  if (restores) {
    for (const name of fs.readdirSync(folder))
      if (name !== earlierFolder && name !== marker) remove(name);
    for (const name of fs.existsSync(earlier) ? fs.readdirSync(earlier) : [])
      fs.renameSync(join(earlier, name), join(folder, name));
  }
  remove(earlierFolder);
  if (restores && !claim.wasMarked) remove(marker);
  else writeMarker(folder, '');
  if (restores && claim.created)
    for (let at = folder; at !== dirname(claim.created); at = dirname(at)) fs.rmdirSync(at);
}
