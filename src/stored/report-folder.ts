import { randomBytes } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError, WriteError } from '../model/errors.ts';
import { claimFolder, earlierFolder, marker, refuseUsedFolder } from './folder-claim.ts';

/**
 * Keeps space free for the report itself, in case the evidence fills the disk; the page alone may
 * have 2 MB. If the report did not fit, the run would end as an error although its evidence is
 * complete.
 */
const reserve = '.reserve';
const reserveBytes = 2560 * 1024;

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
 * @throws UsageError when the folder holds files that are not ours, is in use, or is not writable
 */
export function checkReportFolder(path: string): void {
  const full = resolve(path);
  if (existsSync(full)) {
    if (!statSync(full).isDirectory()) {
      throw new UsageError(`--report-dir ${path} is a file; name a folder`);
    }
    const names = readdirSync(full);
    if (names.length > 0 && !names.includes(marker)) {
      throw new UsageError(
        `--report-dir ${path} holds files that are not a report of ours (${names.slice(0, 3).join(', ')}); name an empty or a new folder`,
      );
    }
    if (names.length > 0) refuseUsedFolder(path);
  }
  let parent = full;
  while (!existsSync(parent)) parent = dirname(parent);
  try {
    if (!statSync(parent).isDirectory()) throw new Error(`${parent} is a file`);
    accessSync(parent, constants.W_OK | constants.X_OK);
  } catch (cause) {
    throw new UsageError(`--report-dir ${path} cannot be written: ${(cause as Error).message}`, {
      cause,
    });
  }
}

/**
 * Creates the folder, removes the last report from it, marks it as ours and reserves space.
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
    const staying = [...kept, marker, earlierFolder];
    for (const name of readdirSync(full).filter((one) => !staying.includes(one)))
      rmSync(join(full, name), { recursive: true, force: true });
  } catch (cause) {
    if (isNoRoom(cause)) throw new WriteError(full, cause);
    throw new UsageError(`--report-dir ${path} cannot be written: ${(cause as Error).message}`, {
      cause,
    });
  }
  const write = (name: string, content: string | Buffer) => {
    const file = join(full, name);
    try {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content);
    } catch (cause) {
      try {
        rmSync(file, { force: true }); // half a report.json reads as one that was edited
      } catch {
        // The folder stays.
      }
      const error = new WriteError(file, cause);
      onFailure(error);
      throw error;
    }
  };
  // Random bytes, because a compressing file system would reserve no space for zeros.
  write(reserve, randomBytes(reserveBytes));
  return { path: full, write, useReserve: () => rmSync(join(full, reserve), { force: true }) };
}

function isNoRoom(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  return code === 'ENOSPC' || code === 'EDQUOT';
}
