/** Helm reads whatever file or URL a chart's schema refers to, and quotes it in its errors. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hasSecrets } from '../../platform/own-checkout.ts';
import { readChartArchive } from './chart-archive.ts';

const schemaName = 'values.schema.json';
const builtInDraft =
  /^https?:\/\/json-schema\.org\/(draft-0[467]\/|draft\/(2019-09|2020-12)\/)?schema#?$/;
const maxSubchartDepth = 8;

/** Helm lists each chart whose schema failed, and puts nothing between this entry and the next. */
const refusedReference =
  /(?<chart>\S+): failing loading "(?<url>[^"]+)": external schema \$ref resolution is not supported: \k<url>/g;

export const skipSchemasFlag = '--skip-schema-validation';

const confinement = new AsyncLocalStorage<true>();

/** No Helm that `work` starts follows a schema's references. Such a schema is not checked. */
export function withConfinedSchemas<T>(work: () => Promise<T>): Promise<T> {
  return confinement.run(true, work);
}

/** They always are in a job whose secrets a fork's chart could ask for. */
export function areSchemasConfined(): boolean {
  return confinement.getStore() === true || hasSecrets();
}

/** The flags for a Helm that renders this folder or archive. What cannot be read is not trusted. */
export async function schemaFlags(chart: string): Promise<string[]> {
  const isSkipped = areSchemasConfined() && (await chartRefers(chart, 0).catch(() => true));
  return isSkipped ? [skipSchemasFlag] : [];
}

/**
 * The charts whose schemas Helm did not load, because they refer to another file or a URL.
 * @returns none if it has another complaint too, so the values have passed every other schema
 */
export function refusedSchemas(error: string): string[] {
  const list = /^(?:[A-Z ]+: )?values don't meet [^:]*chart\(s\): (.*)/.exec(error)?.[1] ?? '';
  if (list.replaceAll(refusedReference, '').trim() !== '') return [];
  return [...new Set([...list.matchAll(refusedReference)].map(([, chart = '']) => chart))];
}

/** Helm's other complaints, which are all that the user has to correct. */
export function withoutRefusedSchemas(error: string): string {
  return error.replaceAll(refusedReference, '$<chart>: not checked; ');
}

async function chartRefers(path: string, depth: number): Promise<boolean> {
  if (depth > maxSubchartDepth) return true;
  if (!(await stat(path)).isDirectory())
    return (depth === 0 || path.endsWith('.tgz')) && archiveRefers(await readFile(path), depth);
  const names = await readdir(path);
  if (names.includes(schemaName) && schemaRefers(await readFile(join(path, schemaName))))
    return true;
  for (const name of names.includes('charts') ? await readdir(join(path, 'charts')) : [])
    if (await chartRefers(join(path, 'charts', name), depth + 1)) return true;
  return false;
}

/** Only plain files and folders are understood, so that Helm cannot find other entries than we do. */
function archiveRefers(archive: Buffer, depth: number): boolean {
  if (depth > maxSubchartDepth) return true;
  const { files, isPlain } = readChartArchive(archive);
  return (
    !isPlain ||
    files.some(
      ([path, content]) =>
        (path.includes(schemaName) && schemaRefers(content)) ||
        (path.includes('.tgz') && archiveRefers(content, depth + 1)),
    )
  );
}

function schemaRefers(schema: Buffer): boolean {
  const references: string[] = [];
  const bases: string[] = [];
  JSON.parse(schema.toString('utf8'), (key, value: unknown) => {
    if (typeof value !== 'string') return value;
    if (/^\$\w*ref$/i.test(key) || (key === '$schema' && !builtInDraft.test(value)))
      references.push(value);
    if (key === '$id' || key === 'id') bases.push(value);
    return value;
  });
  // An id changes the document that `#` stands for.
  return references.length > 0 && [...references, ...bases].some((one) => !one.startsWith('#'));
}
