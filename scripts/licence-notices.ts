import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Metafile } from 'esbuild';

/**
 * The licence notices of the packages in a bundle, from the packages' own files. The text depends
 * on neither the machine nor the order of imports, so that dist/ is reproducible.
 * @param root the folder that the metafile's paths are relative to
 * @returns null when the bundle holds no package
 * @throws Error for a package that has no licence file
 */
export function licenceNotices(bundle: string, metafile: Metafile, root: string): string | null {
  const notices = new Set(packageFolders(metafile).map((folder) => noticeOf(join(root, folder))));
  if (notices.size === 0) return null;
  const head = `${bundle} contains code of the packages below. The build generates this file.\n`;
  return [head, ...[...notices].sort()].join(`\n${'='.repeat(80)}\n`);
}

/** The folders of the packages of which some code is left after tree shaking. */
function packageFolders({ outputs }: Metafile): string[] {
  const folders = Object.values(outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return [...new Set(folders)];
}

function noticeOf(folder: string): string {
  const manifest = readFileSync(join(folder, 'package.json'), 'utf8');
  const { name, version, license } = JSON.parse(manifest) as Record<string, string | undefined>;
  const files = legalFiles(folder);
  if (files.length === 0) {
    throw new Error(`${name} ${version} has no licence file, so it cannot be bundled`);
  }
  const texts = files.map((file) => {
    const text = readFileSync(join(folder, file), 'utf8').replaceAll('\r\n', '\n').trimEnd();
    return `\n--- ${file} ---\n\n${text}\n`;
  });
  return `${name} ${version}${license ? ` (${license})` : ''}\n${texts.join('')}`;
}

/** LICENSE, NOTICE and their like, and the files in a folder of such a name. */
function legalFiles(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => /^(licen[cs]e|copying|copyright|notice|third.?party)/i.test(name))
    .flatMap((entry) =>
      entry.isDirectory()
        ? readdirSync(join(folder, entry.name), { withFileTypes: true, recursive: true })
        : [entry],
    )
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .sort();
}
