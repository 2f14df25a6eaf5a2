/**
 * A command's claim on its report folder. The claim keeps other commands out, and lets a usage error
 * that only the cluster reveals leave the folder as it was.
 */
import * as fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { kernelId } from '../platform/kernel-clock.ts';
import { marker, ownFiles, record, removeOwnFiles, writeMarker } from '../platform/own-files.ts';
import { identify, isAlive } from '../platform/process-identity.ts';

/** The subfolder that keeps hard links to the earlier report's files while the command runs. */
export const earlierFolder = '.earlier';

interface Claim {
  /** The outermost folder that did not exist. */
  readonly created: string | undefined;
  readonly wasMarked: boolean;
  /** The files that are linked in `earlierFolder`; null if that failed. */
  readonly earlier: readonly string[] | null;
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
  if (isNested(folder)) record(dirname(folder), join(folder, marker));
  writeMarker(folder, owner ? JSON.stringify(owner) : '');
  if (claims.get(folder) === null)
    claims.set(folder, { created, wasMarked, earlier: linkEarlierFiles(folder) });
}

/** A job is a child process of its command. */
const isThisCommand = (pid: number) => pid === process.pid || pid === process.ppid;

/** Whether this is the folder of one of the runs in this command's report folder. */
function isNested(folder: string): boolean {
  return livingOwner(dirname(folder)).some(isThisCommand);
}

/** @throws UsageError if a living command has this folder, one around it or one inside it */
export function refuseUsedFolder(path: string): void {
  const around = [fs.realpathSync(path)];
  for (let at = around[0] ?? ''; at !== dirname(at); at = dirname(at)) around.push(dirname(at));
  const owners = around.flatMap(livingOwner);
  if (owners.some(isThisCommand)) return;
  const inside = fs.globSync(`**/${marker}`, { cwd: path }).map((one) => dirname(join(path, one)));
  const [pid] = [...owners, ...inside.flatMap(livingOwner)];
  if (pid === undefined) return;
  throw new UsageError(
    `the report folder ${path} is in use by another command (process ${pid}); wait for that command, or name another folder with --report-dir`,
    { kind: 'report-folder' },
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

/** @returns null on a file system without hard links or without space */
function linkEarlierFiles(folder: string): readonly string[] | null {
  try {
    const names = ownFiles(folder);
    // A command that was killed has left its links, and so have its runs.
    for (const name of [marker, ...names.filter((one) => basename(one) === marker)])
      fs.rmSync(join(folder, dirname(name), earlierFolder), { recursive: true, force: true });
    for (const name of names) {
      const link = join(folder, earlierFolder, name);
      fs.mkdirSync(dirname(link), { recursive: true });
      fs.linkSync(join(folder, name), link);
    }
    return names;
  } catch {
    return null;
  }
}

function release(folder: string, { created, wasMarked, earlier }: Claim, isRefused: boolean): void {
  // A run that has finished keeps its report. An earlier report has a second link.
  const isNewReport = (name: string) =>
    basename(name) === 'report.json' && fs.statSync(join(folder, name)).nlink === 1;
  const restores = isRefused && earlier !== null && !ownFiles(folder).some(isNewReport);
  if (restores) {
    removeOwnFiles(folder);
    const free = earlier.filter((name) => !fs.existsSync(join(folder, name)));
    writeMarker(folder, '', free);
    for (const name of free) {
      fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
      fs.renameSync(join(folder, earlierFolder, name), join(folder, name));
    }
  } else writeMarker(folder);
  fs.rmSync(join(folder, earlierFolder), { recursive: true, force: true });
  if (restores && !wasMarked) fs.rmSync(join(folder, marker));
  if (restores && created)
    for (let at = folder; at !== dirname(created); at = dirname(at)) fs.rmdirSync(at);
}
