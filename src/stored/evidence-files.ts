import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { clientsFolder } from '../model/event/client.ts';
import { canonicalJson } from '../model/json-value.ts';
import type { EvidenceFile } from '../model/report.ts';
import { sha256OfFile } from '../platform/files.ts';
import { ownFiles } from '../platform/own-files.ts';
import { sha256 } from '../platform/sha256.ts';

/** The files that the verdict is based on. */
const files = [
  'history.ndjson',
  'history.ndjson.gz',
  'events.ndjson',
  'event-lines.ndjson',
  'event-lines.ndjson.gz',
] as const;
const folders = ['nodes', clientsFolder];

/** The parts of report.json that the verdict is based on. */
interface JudgedBy {
  readonly plan: unknown;
  readonly environment: { readonly topology: unknown };
}

/** Each part is named like a file, with a JSON pointer (RFC 6901). */
const parts: readonly (readonly [string, (report: JudgedBy) => unknown])[] = [
  ['report.json#/plan', ({ plan }) => plan],
  ['report.json#/environment/topology', ({ environment }) => environment.topology],
];

/** A list that differs from this digest is not reported, but derived again from the evidence. */
export const faultListPart = 'report.json#/faultList';

/** The digests of a finished run's evidence, for report.json. */
export function digestEvidence(reportDir: string, report: JudgedBy): readonly EvidenceFile[] {
  const own = new Set(ownFiles(reportDir));
  return [
    ...evidenceFiles(reportDir)
      .filter((file) => own.has(file))
      .map((file) => ({
        file,
        sha256: sha256OfFile(join(reportDir, file)),
      })),
    ...parts.map(([file, part]) => ({ file, sha256: sha256OfValue(part(report)) })),
  ];
}

/**
 * The evidence that changed since the run, one line per file. This detects truncated, edited or
 * swapped files, but not a forgery that also edits the digests in report.json; that takes a
 * signature.
 */
export function changedEvidence(
  reportDir: string,
  report: JudgedBy & { readonly evidence: readonly EvidenceFile[] },
  sha256: (path: string) => string,
): readonly string[] {
  const recorded = report.evidence.filter(({ file }) => file !== faultListPart);
  const known = new Set(recorded.map(({ file }) => file));
  const added = evidenceFiles(reportDir).filter((file) => !known.has(file));
  // Each server has several files, whose names would fill the screen.
  const gone = [...known].filter(
    (file) => file.startsWith('nodes/') && !existsSync(join(reportDir, file)),
  );
  const counted = new Set(gone.length > 1 ? gone : []);
  return [
    ...(counted.size > 0
      ? [`${counted.size} files in nodes/ are gone; the verdict is from the remaining files`]
      : []),
    ...recorded.flatMap(({ file, sha256: wanted }) => {
      if (counted.has(file)) return [];
      const part = parts.find(([name]) => name === file)?.[1];
      const path = join(reportDir, file);
      if (!part && !existsSync(path)) return [`${file} is gone`];
      const now = part ? sha256OfValue(part(report)) : sha256(path);
      return now === wanted
        ? []
        : [
            `${file} was changed after the run: its digest is sha256 ${now}, and report.json says ${wanted}`,
          ];
    }),
    ...added.map((file) => `${file} was not written by the run`),
  ];
}

/** Does not depend on the order or layout of the JSON. */
export function sha256OfValue(value: unknown): string {
  return sha256(canonicalJson(value));
}

/** Paths below the report folder, sorted, with `/` as separator. */
function evidenceFiles(reportDir: string): readonly string[] {
  const below = folders
    .map((folder) => join(reportDir, folder))
    .filter((path) => existsSync(path))
    .flatMap((path) => readdirSync(path, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(reportDir.length))
    .map((name) => name.replace(/^[/\\]+/, '').replaceAll('\\', '/'));
  return [...files.filter((name) => existsSync(join(reportDir, name))), ...below.sort()];
}
