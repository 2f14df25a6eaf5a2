/** A draft does not outlive its command, so all output names the user's own files instead. */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folderName = 'rkc-draft-';

/** For `mkdtemp`. Below that folder, each copy is at the absolute path of its original. */
export function draftFolderPrefix(): string {
  return join(realpathSync(tmpdir()), folderName);
}

export function withOwnPaths(text: string): string {
  if (!text.includes(folderName)) return text;
  const [prefix, here] = [draftFolderPrefix(), process.cwd()].map(RegExp.escape);
  const folder = String.raw`(?:(?:\.\./)+(?:[^/\s]+/)*?${folderName}|${prefix})\w{6}`;
  return text
    .replaceAll(new RegExp(`${folder}${here}/`, 'g'), '')
    .replaceAll(new RegExp(folder, 'g'), '');
}

/** The same for every text in a JSON value. One without such a path is returned as it is. */
export function withOwnPathsIn<T>(value: T): T {
  const json = JSON.stringify(value);
  if (!json.includes(folderName)) return value;
  return JSON.parse(json, (_, one: unknown) => (typeof one === 'string' ? withOwnPaths(one) : one));
}
