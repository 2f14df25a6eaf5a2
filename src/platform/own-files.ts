/**
 * The record of the files that the tool wrote below a report folder. It is in the folder's marker: a
 * heading, the owner's line, and then one path on each line. A file is recorded in the nearest marker
 * before it is written, so the record is complete even after SIGKILL.
 */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { confinedPath } from './confined-path.ts';
import { namesOfOlderFolder } from './report-names.ts';

/** Marks a folder as ours. */
export const marker = '.redis-k8s-chaos';
const heading = 'A report of redis-k8s-chaos. The next command may delete the files listed here.';

const entryAt = (path: string) => fs.lstatSync(path, { throwIfNoEntry: false });

function markedFolder(at: string): string | null {
  if (entryAt(join(at, marker))) return at;
  return at === dirname(at) ? null : markedFolder(dirname(at));
}

/** Whether an existing path is in the folder, outside `.git`, and reached without a link. */
function isInside(folder: string, path: string): boolean {
  const name = confinedPath(folder, path);
  return name !== null && fs.realpathSync(path) === join(fs.realpathSync(folder), name);
}

/** A run beside this one may remove its files at any moment. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function recorded(folder: string): string[] {
  const file = join(folder, marker);
  if (!entryAt(file)?.isFile()) return [];
  const text = unlessGone(() => fs.readFileSync(file, 'utf8'));
  if (text === undefined) return [];
  const [first, ...lines] = text.split('\n');
  // The quotes tell a whole line from one that a full disk has cut off.
  const names = lines.flatMap((line) => /^"([^\0]+)"$/.exec(line)?.[1] ?? []);
  return [...(first === heading ? [] : namesOfOlderFolder(folder, marker)), ...names]
    .map((name) => join(folder, name))
    .filter((path) => path !== file && fs.existsSync(path) && entryAt(path)?.isFile())
    .filter((path) => unlessGone(() => isInside(folder, path)))
    .flatMap((path) => (basename(path) === marker ? [...recorded(dirname(path)), path] : path));
}

/** The existing files that the tool wrote below a folder, nested reports included, as paths from it. */
export function ownFiles(folder: string): string[] {
  const root = markedFolder(resolve(folder));
  const names = new Set(root === null ? [] : recorded(root).map((path) => relative(folder, path)));
  return [...names].filter((name) => !name.startsWith('..'));
}

/** Replaces the file, because a checkout may have a link in its place. */
export function writeMarker(folder: string, ownerLine = '', names = ownFiles(folder)): void {
  const draft = join(folder, `${marker}.${randomUUID()}`);
  const lines = [heading, ownerLine, ...names.map((name) => `"${name}"`)];
  try {
    fs.writeFileSync(draft, lines.join('\n'), { flag: 'wx' });
    fs.renameSync(draft, join(folder, marker));
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

/** Adds a path to the record of a marked folder around it. */
export function record(folder: string, path: string): void {
  const flag = fs.constants.O_WRONLY | fs.constants.O_APPEND | fs.constants.O_NOFOLLOW;
  // Node takes numeric flags, although its types name only strings.
  fs.appendFileSync(join(folder, marker), `\n"${relative(folder, path)}"`, { flag: flag as never });
}

/**
 * Records a file that is about to be written, creates its parents, and removes our earlier file of
 * that name. Outside a report folder, it does nothing.
 * @throws Error if a link or a file that is not ours is in the way
 */
export function prepareFile(given: string): void {
  const path = resolve(given);
  const folder = markedFolder(dirname(path));
  if (folder === null) return;
  let existing = path;
  while (!entryAt(existing)) existing = dirname(existing);
  if (existing === path ? !recorded(folder).includes(path) : !isInside(folder, existing))
    throw new Error(`${existing} is not ours; move it, or name another folder with --report-dir`);
  record(folder, path);
  fs.rmSync(path, { force: true });
  fs.mkdirSync(dirname(path), { recursive: true });
}

/** Leaves no half-written file, because half a report.json reads as one that was edited. */
export function writeOwnFile(path: string, content: string | Buffer): void {
  prepareFile(path);
  try {
    fs.writeFileSync(path, content);
  } catch (error) {
    fs.rmSync(path, { force: true });
    throw error;
  }
}

/** Removes some of a folder's `ownFiles`, and the folders that this leaves empty. */
export function removeOwnFiles(folder: string, names = ownFiles(folder)): void {
  for (const name of names) {
    const path = resolve(folder, name);
    fs.rmSync(path, { force: true });
    // A marked folder is not empty, which ends the climb.
    for (let at = dirname(path); markedFolder(at) && isEmpty(at); at = dirname(at))
      fs.rmdirSync(at);
  }
}

/** Removes all that the tool wrote in the folder of one of a command's runs. */
export function discardRun(folder: string): void {
  removeOwnFiles(folder, [...ownFiles(folder), marker]);
}

const isEmpty = (folder: string) => fs.existsSync(folder) && fs.readdirSync(folder).length === 0;

/** Moves some of a folder's `ownFiles` to another place in the same report folder. */
export function moveOwnFiles(from: string, to: string, names = ownFiles(from)): void {
  for (const name of names.filter((one) => basename(one) !== marker)) {
    prepareFile(join(to, name));
    fs.renameSync(join(from, name), join(to, name));
  }
  removeOwnFiles(from, names);
}
