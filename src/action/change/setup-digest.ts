import { createHash } from 'node:crypto';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { assignmentPattern } from '../../kube/helm/chart-values.ts';
import { privateFolder } from '../../kube/helm/helm-program.ts';
import type { Release } from '../../kube/helm/release.ts';
import type { Plan, SetupStep } from '../../model/plan.ts';
import { isShipped } from '../../model/plan.ts';
import { allowingHelmfile, isReleaseFile } from '../../model/release-file.ts';
import { sourceFieldIds } from '../../plan/source-fields.ts';
import { pathKind } from '../../platform/files.ts';
import { runOrThrow } from '../../platform/process.ts';
import { releasesIn } from '../../source/gitops/find-releases.ts';
import { Repository } from '../../source/gitops/repository.ts';
import { planFrom } from '../../source/plan-from.ts';
import { isWorkload } from '../../source/select/source-index.ts';
import { objectsOf, type Where } from '../../source/source.ts';

export interface DigestContext {
  readonly where: Where;
  /** The real path of the base's checkout, which is no part of a chart around it. */
  readonly base: string;
  readonly signal: AbortSignal;
}

/**
 * A digest of all that a plan deploys from the working folder. Manifests count as the objects that
 * they yield. A chart counts as its files and values, because what it renders may be random, and
 * may differ in an upgrade or on a cluster.
 * @throws what a run would throw for a set-up that cannot be read
 */
export async function setupDigest(plan: Plan, context: DigestContext): Promise<string> {
  const { setup } = plan;
  const parts: unknown[] = [];
  for (const step of setup.steps ?? []) parts.push(await sourceParts(await planOf(step), context));
  parts.push(await sourceParts(plan, context));
  for (const file of certificateFiles(setup)) parts.push(await pathDigest(file, context));
  return digest(JSON.stringify(parts));
}

export function certificateFiles({ tls, tlsClient }: Plan['setup']): readonly string[] {
  return [
    ...(tls?.kind === 'file' ? [tls.path] : []),
    ...(tlsClient?.kind === 'file' ? [tlsClient.certificate, tlsClient.key] : []),
  ];
}

/** The files of `--set-file KEY=FILE,KEY=FILE`. */
export function filesSet(setFile: readonly string[] = []): readonly string[] {
  return setFile
    .flatMap((text) => [...text.matchAll(assignmentPattern)])
    .map(([, , file = '']) => file.replaceAll(/\\(.)/gs, '$1'));
}

function planOf(step: SetupStep): Promise<Plan> {
  const ids: readonly string[] = sourceFieldIds;
  const values = Object.fromEntries(Object.entries(step).filter(([id]) => ids.includes(id)));
  return planFrom(null, { values, origins: {} }, 'kind');
}

async function sourceParts(plan: Plan, context: DigestContext): Promise<unknown> {
  const { setup } = plan;
  if (isShipped(setup)) return null;
  const { where, signal } = context;
  const {
    objects,
    chart,
    leftOut = [],
  } = await objectsOf(allowingHelmfile(plan), where, { signal });
  // Other objects that are left out, such as an ExternalSecret, may supply Redis in production.
  // With steps, what is left out depends on those.
  const ignored = new Set(setup.steps ? [] : leftOut.filter(isWorkload));
  const manifests = chart ? chart.beside.objects : [...objects, ...leftOut];
  return {
    manifests: manifests.filter((object) => !ignored.has(object)),
    release: chart && (await releaseParts(chart.release, context)),
    declaration: chart && (await declarationParts(setup.chart ?? '', context)),
  };
}

/** A GitOps release's files also hold what is not applied, such as encrypted values. */
async function declarationParts(path: string, context: DigestContext): Promise<unknown> {
  const hasDeclaration = isReleaseFile(path) && (await pathKind(path)) === 'file';
  if (!hasDeclaration) return null;
  const repository = Repository.around(path);
  const inputs = releasesIn(repository, repository.inside('.', resolve(path)) ?? path)
    .flatMap((release) => release.inputs)
    .filter((input) => repository.has(input))
    .map((input) => repository.shown(input));
  return Promise.all([path, ...inputs].map((input) => pathDigest(input, context)));
}

async function releaseParts(release: Release, context: DigestContext): Promise<unknown> {
  const { name, namespace, chart, values } = release;
  const { declared, set = [], setString = [], setFile = [] } = values;
  const files = [...(values.values ?? []), ...filesSet(setFile)];
  return {
    name,
    namespace,
    chart:
      typeof chart.content === 'string'
        ? await pathDigest(chart.content, context)
        : await archiveDigest(chart.content, context),
    values: [declared, set, setString, setFile],
    files: await Promise.all(files.map((file) => pathDigest(file, context))),
  };
}

/** By its files, because an archive that Helm has just built holds the time. */
async function archiveDigest(archive: Buffer, context: DigestContext): Promise<string> {
  await using folder = await privateFolder();
  const options = { stdin: archive, timeoutMs: 60_000, signal: context.signal };
  await runOrThrow('tar', ['-xzf', '-', '-C', folder.path], options);
  return await pathDigest(folder.path, context);
}

/** Follows symbolic links, as Helm does. */
async function pathDigest(path: string, context: DigestContext): Promise<string> {
  context.signal.throwIfAborted();
  const found = await stat(path);
  if (found.isFile()) {
    const content = await readFile(path);
    const isLock = ['Chart.lock', 'requirements.lock'].includes(basename(path));
    return digest(isLock ? content.toString().replace(/^generated: .*/m, '') : content);
  }
  if (!found.isDirectory()) throw new Error(`${path} is neither a file nor a folder`);
  const real = await realpath(path);
  const entries: string[][] = [];
  for (const name of (await readdir(path)).sort()) {
    if (name === '.git' || join(real, name) === context.base) continue;
    entries.push([name, await pathDigest(join(path, name), context)]);
  }
  return digest(JSON.stringify(entries));
}

function digest(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex');
}
