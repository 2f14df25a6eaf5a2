/**
 * For a fork: sets `repository` in package.json, which the code reads, and rewrites the name where
 * the docs, the example workflows, the monitor's manifest and their tests quote it.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const quoting = [
  'package.json',
  '*.md',
  'docs/**/*.md',
  'workflows/*.yml',
  'manifests/live/*.yaml',
  'test/unit/**/*.ts',
];

/** As the release workflow names it, up to the tag. */
function imageOf(repository: string): string {
  return `ghcr.io/${repository.toLowerCase()}:`;
}

/**
 * @returns the files that changed
 * @throws Error, with nothing written, for a name that is not OWNER/REPO
 */
export function renameRepository(root: string, name: string): string[] {
  if (!/^[\w-]+\/[\w.-]+$/.test(name)) {
    throw new Error(`expected OWNER/REPO, got ${JSON.stringify(name)}`);
  }
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');
  const { repository } = JSON.parse(read('package.json')) as { readonly repository: string };
  const oldName = new RegExp(`(?<![\\w-])${repository.replaceAll('.', '\\.')}(?![\\w-])`, 'g');
  const changed: string[] = [];
  for (const file of globSync(quoting, { cwd: root }).sort()) {
    const text = read(file);
    const renamed = text
      .split(imageOf(repository))
      .map((part) => part.replaceAll(oldName, name))
      .join(imageOf(name));
    if (renamed === text) continue;
    writeFileSync(join(root, file), renamed);
    changed.push(file);
  }
  return changed;
}

if (import.meta.main) {
  try {
    const changed = renameRepository(join(import.meta.dirname, '..'), process.argv[2] ?? '');
    console.log(
      [...changed, 'Now run `npm run format` and `npm run bundle`, and commit.'].join('\n'),
    );
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 64;
  }
}
