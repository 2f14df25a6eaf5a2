import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { expect } from 'vitest';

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

/** Matches any JSON that has at least the sample's fields, each with its type. */
export function shapeOf(sample: unknown): unknown {
  if (sample === null || sample === undefined) return sample;
  if (Array.isArray(sample)) return expect.arrayContaining(sample.map(shapeOf));
  if (typeof sample !== 'object') return expect.any(sample.constructor);
  return expect.objectContaining(
    Object.fromEntries(Object.entries(sample).map(([key, inner]) => [key, shapeOf(inner)])),
  );
}
