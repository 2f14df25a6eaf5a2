/** Which test files a change can affect, for `npm test -- --changed`. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { extname, join, posix } from 'node:path';

/** The text of each module, by its path from the root. */
export type Modules = ReadonlyMap<string, string>;

/** A change to one of these can affect any test. */
const setUpFiles = ['package.json', 'package-lock.json', 'vitest.config.ts'];

/**
 * The uncommitted edits, and the commits since HEAD left `ref`. Without a ref, the last commit
 * counts only when nothing is uncommitted.
 * @throws Error when Git does not know the ref
 */
export function changedFiles(root: string, ref: string | null): readonly string[] {
  const git = (...args: string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' })
      .split('\0')
      .filter(Boolean);
  const since = (...revision: string[]): string[] => [
    ...git('diff', '-z', '--name-only', '--no-renames', ...revision, '--'),
    ...git('ls-files', '-z', '--others', '--exclude-standard'),
  ];
  if (ref !== null) return since('--merge-base', ref);
  const uncommitted = since('HEAD');
  return uncommitted.length > 0 ? uncommitted : since('HEAD^');
}

export function readModules(root: string): Modules {
  const paths = globSync('{src,scripts,bench,test}/**/*.{ts,cjs}', {
    cwd: root,
    exclude: ['**/node_modules', 'test/fixtures'],
  });
  return new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

export interface AffectedTests {
  /** The test files that reach a changed file through imports, or reach a module that reads one. */
  readonly all: readonly string[];
  /** The test files that are changed, or themselves import a changed file. */
  readonly direct: readonly string[];
}

export function affectedTests(modules: Modules, changed: readonly string[]): AffectedTests {
  const imports = [...modules].flatMap(([from, text]) =>
    importsOf(from, text).map((to) => ({ from, to })),
  );
  const byTarget = Map.groupBy(imports, ({ to }) => to);
  const importersOf = (path: string) => (byTarget.get(path) ?? []).map(({ from }) => from);
  const affectsAll = changed.some((path) => setUpFiles.includes(path));
  const all = new Set(affectsAll ? modules.keys() : [...changed, ...readersOf(modules, changed)]);
  // The loop also visits what it adds.
  for (const path of all) for (const importer of importersOf(path)) all.add(importer);
  const testsIn = (paths: ReadonlySet<string>) =>
    [...modules.keys()].filter((path) => path.endsWith('.test.ts') && paths.has(path));
  return {
    all: testsIn(all),
    direct: testsIn(new Set([...changed, ...changed.flatMap(importersOf)])),
  };
}

/**
 * What `slow` runs after a change. Most changes reach most of the files that take seconds, so those
 * must import a changed file. A file that is only over the budget runs whenever it is affected.
 */
export function slowAfterChange(
  { all, direct }: AffectedTests,
  overBudget: readonly string[],
): readonly string[] {
  return all.filter((file) => direct.includes(file) || overBudget.includes(file));
}

const typeImport = /^(?:import|export) type (?:\{[^}]*\}|\w+) from '[^']*'/gm;
const relativeImport = /\b(?:from |import |import\(\s*|require\()'(\.[^']*)'/g;

function importsOf(path: string, text: string): readonly string[] {
  const specifiers = text.replaceAll(typeImport, '').matchAll(relativeImport);
  return [...specifiers].map(([, specifier = '']) => posix.join(path, '..', specifier));
}

const usesFiles = /'node:(?:fs|path|child_process)\b|\bimport\.meta\b/;
const commentLine = /^\s*(?:\/\/|\/?\*).*/gm;

/**
 * The modules that may read or run a changed file without importing it. They use files, and a path
 * in them has that file's top folder, or is a glob for its extension.
 */
function readersOf(modules: Modules, changed: readonly string[]): readonly string[] {
  if (changed.length === 0) return [];
  const names = new RegExp([...new Set(changed.flatMap(pathPatterns))].join('|'));
  return [...modules]
    .filter(([path, text]) =>
      // The product's other paths are those of the user's files.
      path.startsWith('src/') ? text.includes('projectFolder()') : usesFiles.test(text),
    )
    .filter(([, text]) =>
      names.test(text.replaceAll(relativeImport, '').replaceAll(commentLine, '')),
    )
    .map(([path]) => path);
}

/** test/fixtures counts as a top folder, so that a change to a test does not select its readers. */
function pathPatterns(path: string): readonly string[] {
  const literal = (text: string) => text.replaceAll(/\W/g, '\\$&');
  const [top = ''] = path.replace(/^test\/(?=fixtures\/)/, '').split('/');
  const segment = `['"\`/{,]${literal(top)}(?!/fixtures|', 'fixtures)['"\`/},]`;
  const extension = extname(path);
  return extension ? [segment, `\\*${literal(extension)}\\b`] : [segment];
}
