import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { privateFolder } from '../../kube/helm/helm-program.ts';
import type { Release } from '../../kube/helm/release.ts';
import { runOrThrow } from '../../platform/process.ts';

export interface FileContext {
  /** The real path of the base's checkout, which is no part of a chart around it. */
  readonly base: string;
  readonly signal: AbortSignal;
}

/** Texts by their relative paths. A binary or very large file has its digest as its text. */
export type FileTexts = ReadonlyMap<string, string>;
type Entry = readonly [string, string];

/** Helm refuses a larger file. */
const maxTextBytes = 5 * 1024 * 1024;

/** The chart's files from its root, with its subcharts unpacked. */
export async function chartFiles({ chart }: Release, context: FileContext): Promise<FileTexts> {
  const { content } = chart;
  if (typeof content === 'string' && (await stat(content)).isDirectory()) {
    return new Map(await entriesAt(content, '', context));
  }
  const archive = typeof content === 'string' ? await readFile(content) : content;
  const entries = await unpacked(archive, '', context);
  return new Map(entries.map(([name, text]) => [name.slice(name.indexOf('/') + 1), text]));
}

export async function pathDigest(path: string, context: FileContext): Promise<string> {
  return filesDigest(await entriesAt(path, '', context));
}

export function filesDigest(files: Iterable<Entry>): string {
  return digest(JSON.stringify([...files].map(([name, text]) => [name, digest(text)])));
}

/** An archive counts by its files, because one that Helm has just built holds the time. */
async function unpacked(archive: Buffer, name: string, context: FileContext): Promise<Entry[]> {
  await using folder = await privateFolder();
  const options = { stdin: archive, timeoutMs: 60_000, signal: context.signal };
  await runOrThrow('tar', ['-xzf', '-', '-C', folder.path], options);
  return await entriesAt(folder.path, name, context, false);
}

/** Follows symbolic links as Helm does: in a folder, but not in an archive. */
async function entriesAt(
  path: string,
  name: string,
  context: FileContext,
  followsLinks = true,
): Promise<Entry[]> {
  context.signal.throwIfAborted();
  const found = await stat(path);
  if (found.isFile()) {
    const content = await readFile(path);
    if (/(^|\/)charts\/[^/]+\.tgz$/.test(name)) return unpacked(content, dirname(name), context);
    if (content.length > maxTextBytes || !isUtf8(content)) return [[name, digest(content)]];
    const text = content.toString();
    const isLock = ['Chart.lock', 'requirements.lock'].includes(basename(path));
    return [[name, isLock ? text.replace(/^generated: .*/m, '') : text]];
  }
  if (!found.isDirectory()) throw new Error(`${path} is neither a file nor a folder`);
  const real = await realpath(path);
  const names = (await readdir(path, { withFileTypes: true }))
    .filter((entry) => followsLinks || !entry.isSymbolicLink())
    .map((entry) => entry.name)
    .filter((one) => one !== '.git' && join(real, one) !== context.base);
  const entries: Entry[][] = [];
  for (const one of names.sort()) {
    entries.push(await entriesAt(join(path, one), join(name, one), context, followsLinks));
  }
  return entries.flat();
}

function digest(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
