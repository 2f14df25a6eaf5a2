import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';

const fixtures = join(import.meta.dirname, '..', '..', 'fixtures', 'released-reports');

/** The files that a release left, by their path. */
export function releasedFiles(name: string): Readonly<Record<string, string>> {
  const packed = brotliDecompressSync(readFileSync(join(fixtures, `${name}.json.br`)));
  return JSON.parse(packed.toString('utf8')) as Readonly<Record<string, string>>;
}

/** Writes them into a folder, and returns it. */
export function unpackReleased(
  name: string,
  folder: string,
  edit = (text: string) => text,
): string {
  for (const [file, text] of Object.entries(releasedFiles(name))) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), edit(text));
  }
  return folder;
}
