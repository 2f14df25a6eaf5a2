import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { Mutant } from './mutants.ts';
import type { Tried } from './page.ts';
import type { BaselineTest } from './protocol.ts';
import { filesBelow, testFolderOf } from './scope.ts';
import { Sources } from './sources.ts';

interface Remembered extends Omit<Tried, 'mutant'> {
  /** Of the test files that it was tried with, or of the one that noticed it. */
  readonly digests: readonly string[];
}

/**
 * What earlier runs found. A mutant that a test noticed is noticed for as long as neither that test's file
 * nor anything that it imports changed; one that survived has to be tried again only with test files of which
 * this is not true.
 */
export class Memory {
  readonly #path = join(tmpdir(), 'redis-k8s-chaos-mutation.json');
  readonly #root: string;
  readonly #found: Map<string, Remembered>;
  readonly #sources = new Sources();
  readonly #testFiles = new Map<string, readonly string[]>();
  readonly #digests = new Map<string, string>();
  readonly #contents = new Map<string, string>();

  /** Without `again` it begins with nothing. */
  constructor(root: string, again: boolean) {
    this.#root = root;
    const text = again && existsSync(this.#path) ? readFileSync(this.#path, 'utf8') : '[]';
    this.#found = new Map(JSON.parse(text) as [string, Remembered][]);
  }

  /** The test files that a mutant has yet to be tried with, and what is known of it by the others. */
  of(mutant: Mutant): { readonly testFiles: readonly string[]; readonly known: Tried | null } {
    const all = this.#testFilesFor(mutant.file);
    const found = this.#found.get(keyOf(mutant));
    const testFiles = all.filter((file) => !found?.digests.includes(this.#digestOf(file)));
    if (!found || testFiles.length === all.length) return { testFiles, known: null };
    const known = { mutant, fate: found.fate, tests: found.tests };
    return { testFiles: found.fate.fate === 'survived' ? testFiles : [], known };
  }

  /** The test that noticed a mutant the last time, whatever has changed since. */
  lastNoticedBy(mutant: Mutant): BaselineTest | null {
    const fate = this.#found.get(keyOf(mutant))?.fate;
    const isThere = fate && 'file' in fate && this.#testFilesFor(mutant.file).includes(fate.file);
    return isThere ? fate : null;
  }

  keep({ mutant, fate, tests }: Tried): void {
    // Out of memory names no file: it was in one of them.
    const noticedBy = 'file' in fate ? fate.file : '';
    const files = noticedBy ? [noticedBy] : this.#testFilesFor(mutant.file);
    const digests = files.map((file) => this.#digestOf(file));
    this.#found.set(keyOf(mutant), { fate, tests, digests });
  }

  save(): void {
    writeFileSync(this.#path, JSON.stringify([...this.#found]));
  }

  #testFilesFor(file: string): readonly string[] {
    const known = this.#testFiles.get(file);
    if (known) return known;
    const changed = join(this.#root, file);
    const files = filesBelow(this.#root, testFolderOf(file)).filter(
      (name) => name.endsWith('.test.ts') && this.#sources.reaches(join(this.#root, name), changed),
    );
    this.#testFiles.set(file, files);
    return files;
  }

  /** Of all that a test file's results depend on. */
  #digestOf(testFile: string): string {
    const known = this.#digests.get(testFile);
    if (known) return known;
    const files = [
      ...['modules', 'mutants', 'sources', 'suite', 'worker'].map(
        (name) => `scripts/mutation/${name}.ts`,
      ),
      ...[...this.#sources.reached(join(this.#root, testFile))].map((path) =>
        relative(this.#root, path),
      ),
    ];
    const hash = createHash('sha256');
    for (const name of files.sort()) hash.update(this.#contentOf(name));
    const digest = hash.digest('base64').slice(0, 12);
    this.#digests.set(testFile, digest);
    return digest;
  }

  #contentOf(name: string): string {
    const known = this.#contents.get(name);
    if (known) return known;
    const content = `${name} ${readFileSync(join(this.#root, name), 'utf8')}`;
    this.#contents.set(name, content);
    return content;
  }
}

/** It stays the same when lines move. */
function keyOf({ file, code, twin, place, from, to }: Mutant): string {
  return JSON.stringify([file, code, twin, place, from, to]);
}
