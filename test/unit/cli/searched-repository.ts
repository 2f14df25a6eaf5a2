import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { repositoryFiles } from '../../../src/init/repository-files.ts';
import { findCandidates } from '../../../src/init/search/candidates.ts';

export type Files = Readonly<Record<string, string>>;

/** A new folder with these files, for one test. */
export function folderWith(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'rkc-search-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
  return root;
}

/** Searches with only the programs in `programs`, which are none by default. */
export async function searchIn(root: string, programs = '') {
  const { signal } = new AbortController();
  const files = await repositoryFiles(root, signal);
  const result = await findCandidates(root, files, signal, { PATH: programs });
  return { ...result, sources: result.candidates.map(({ source }) => source) };
}

export function search(files: Files, programs?: string) {
  return searchIn(folderWith(files), programs);
}

export function object(kind: string, name: string, rest = '', apiVersion = 'v1'): string {
  return `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\n${rest}\n`;
}

export function workload(name: string, container = 'image: redis:8.0', pod = ''): string {
  const spec = `spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      ${pod}
      containers:
        - name: main
          ${container.replaceAll('\n', '\n          ')}`;
  return object('StatefulSet', name, spec, 'apps/v1');
}

export function service(name: string, app = name): string {
  return object('Service', name, `spec: {selector: {app: ${app}}, ports: [{port: 6379}]}`);
}
