import { randomBytes } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  globSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { UsageError, WriteError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { confinedPath } from '../platform/confined-path.ts';
import { marker, ownFiles, removeOwnFiles, writeOwnFile } from '../platform/own-files.ts';
import { reportNames } from '../platform/report-names.ts';
import { claimFolder, refuseUsedFolder } from './folder-claim.ts';

/**
 * Keeps space free for the report itself, in case the evidence fills the disk; the page alone may
 * have 2 MB. If the report did not fit, the run would end as an error although its evidence is
 * complete.
 */
const reserve = '.reserve';
const reserveBytes = 2560 * 1024;

/** These stay until a new patch replaces them, because the patched files yield no patch. */
const patchFiles = ['fix.patch', 'cure.patch', 'migration.md'];
/** A replacement stays likewise, also through a run of that very file. */
const lastingFiles = [...patchFiles, 'replacement.yaml', 'replacement-migration.md'];

export interface ReportFolder {
  readonly path: string;
  /**
   * Writes a file below the folder and creates its parents. A file that does not fit is removed and
   * not left half written.
   * @throws WriteError, after telling `onFailure`
   */
  write(name: string, content: string | Buffer): void;
  /** Releases the reserved space for the report, once the evidence is written. */
  useReserve(): void;
}

/**
 * Checks whether a report may be written to this folder; touches nothing.
 * @throws UsageError when the folder holds the set-up, has another's file under a name of ours, is
 * in use, or is not writable
 */
export function checkReportFolder(path: string, setup?: Plan['setup']): void {
  const full = resolve(path);
  if (existsSync(full)) {
    if (!statSync(full).isDirectory()) {
      throw unusable(path, 'is a file; name a folder');
    }
    const names = readdirSync(full);
    // A report may hold a set-up, such as a replacement, or an edited copy of it.
    const input = names.includes(marker) ? undefined : setup && inputIn(full, setup);
    if (input !== undefined) {
      throw unusable(path, `holds the set-up (${input}); name another folder`);
    }
    if (names.length > 0) refuseUsedFolder(path);
    const own = new Set(ownFiles(full));
    const other = globSync(reportNames, { cwd: full }).find((name) => !own.has(name));
    if (other !== undefined) {
      throw unusable(
        path,
        `holds ${other}, which is not ours but has the name of a report's file; move it, or name another folder`,
      );
    }
  }
  let parent = full;
  while (!existsSync(parent)) parent = dirname(parent);
  try {
    if (!statSync(parent).isDirectory()) throw new Error(`${parent} is a file`);
    accessSync(parent, constants.W_OK | constants.X_OK);
  } catch (cause) {
    throw unusable(path, `cannot be written: ${(cause as Error).message}`, cause);
  }
}

function unusable(path: string, why: string, cause?: unknown): UsageError {
  return new UsageError(`--report-dir ${path} ${why}`, { cause, kind: 'report-folder' });
}

/** A later command would take the report's manifests for a part of the set-up. */
function inputIn(folder: string, setup: Plan['setup']): string | undefined {
  const { manifests, chart, values, render, steps } = setup;
  return [manifests?.split('\n'), chart, values, (render ?? steps) && '.']
    .flatMap((paths) => paths ?? [])
    .filter((path) => existsSync(path))
    .find((path) => confinedPath(realpathSync(folder), realpathSync(path)) !== null);
}

/**
 * Creates the folder, marks it as ours, removes our earlier files except for patches and a replacement, and reserves
 * space.
 * @param kept the names of the entries that stay
 * @throws UsageError when the folder cannot be created, WriteError when there is no space
 */
export function openReportFolder(
  path: string,
  onFailure: (error: WriteError) => void = () => {},
  kept: readonly string[] = [],
): ReportFolder {
  checkReportFolder(path);
  const full = resolve(path);
  try {
    claimFolder(full);
    const stale = ownFiles(full).filter((name) => !lastingFiles.includes(basename(name)));
    removeOwnFiles(full, outside(kept, stale));
  } catch (cause) {
    if (isNoRoom(cause)) throw new WriteError(full, cause);
    throw unusable(path, `cannot be written: ${(cause as Error).message}`, cause);
  }
  const { write } = reopenReportFolder(full, onFailure);
  // Random bytes, because a compressing file system would reserve no space for zeros.
  write(reserve, randomBytes(reserveBytes));
  return { path: full, write, useReserve: () => rmSync(join(full, reserve), { force: true }) };
}

/** Writes to a folder that this command has opened before, and removes nothing from it. */
export function reopenReportFolder(
  path: string,
  onFailure: (error: WriteError) => void = () => {},
): Pick<ReportFolder, 'write'> {
  return {
    write(name, content) {
      const file = join(path, name);
      try {
        makeWayForPatch(file);
        writeOwnFile(file, content);
      } catch (cause) {
        const error = new WriteError(file, cause);
        onFailure(error);
        throw error;
      }
    },
  };
}

/** A new patch must not stand beside the migration or the cure of an earlier one. */
export function makeWayForPatch(file: string): void {
  if (basename(file) !== patchFiles[0]) return;
  const earlier = ownFiles(dirname(file)).filter((name) => patchFiles.includes(name));
  removeOwnFiles(dirname(file), earlier);
}

/** The files of a folder's report that move with it; those below `kept`, other runs and its patch do not. */
export function movableFiles(folder: string, kept: string): string[] {
  return outside([kept, reserve, ...lastingFiles, ...nestedRuns(folder)], ownFiles(folder));
}

/** The subfolders that have the reports of a command's other runs. */
export function nestedRuns(folder: string): string[] {
  return ownFiles(folder)
    .filter((name) => name.endsWith(`${sep}${marker}`))
    .map((name) => dirname(name));
}

function outside(entries: readonly string[], names: readonly string[]): string[] {
  return names.filter((name) => !entries.includes(name.split(sep)[0] ?? ''));
}

function isNoRoom(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  return code === 'ENOSPC' || code === 'EDQUOT';
}
