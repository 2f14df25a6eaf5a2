import { readFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { projectFolder } from '../../kube/shipped-files.ts';
import { UsageError } from '../../model/errors.ts';
import { listFolder } from '../../platform/files.ts';
import { cacheDir } from '../../platform/state-dir.ts';
import { buildOnce } from './build-cache.ts';
import type { ClientPackage } from './client-package.ts';

export const fetchTimeoutMs = 300_000;
const configMapLimitBytes = 1024 * 1024;

/** The files of a ConfigMap: the shared server and Lua scripts, then those of each app folder. */
export async function appFiles(
  apps: readonly string[],
  extension: '.cjs' | '.py',
): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for (const app of ['.', ...apps]) {
    const folder = join(projectFolder(), 'clients', app);
    for (const name of await listFolder(folder)) {
      if (![extension, '.lua'].includes(extname(name))) continue;
      files[name] = await readFile(join(folder, name), 'utf8');
    }
  }
  return files;
}

/** @throws UsageError for text that a package manager could take for a path, a URL or a flag */
export function checkVersion(name: string, version: string): void {
  if (/^\d+(\.\d+){0,2}(-?(alpha|beta|next|rc|a|b)\.?\d*)?$/.test(version)) return;
  throw new UsageError(`client ${name}: '${version}' is not a version; write one like 5.4.1 or 5`);
}

/** @throws UsageError when the files do not fit a ConfigMap */
export function requireConfigMapFit(name: string, packed: ClientPackage): ClientPackage {
  const bytes = [
    ...Object.values(packed.files).map((text) => Buffer.byteLength(text)),
    ...Object.values(packed.binaryFiles).map((text) => Buffer.byteLength(text, 'base64')),
  ].reduce((sum, size) => sum + size, 0);
  if (bytes <= configMapLimitBytes) return packed;
  throw new UsageError(
    `client ${name}@${packed.version} takes ${bytes} bytes, and a ConfigMap holds ${configMapLimitBytes}; choose another version`,
  );
}

/** The cache folder of that name, which `fill` makes once. */
export async function cachedFolder(
  name: string,
  env: NodeJS.ProcessEnv,
  fill: Parameters<typeof buildOnce>[1],
): Promise<string> {
  const folder = join(cacheDir(env), 'clients', name);
  await buildOnce(folder, fill);
  return folder;
}
