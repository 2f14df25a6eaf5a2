import { posix } from 'node:path';
import { asMap, canonicalJson } from '../../model/json-value.ts';
import { selectRedis } from '../../source/select/select-redis.ts';
import { serversOf } from '../../source/server/server.ts';
import { type FoundSetup, hasOnlySentinels } from './found.ts';
import type { Repository } from './repository.ts';
import {
  applicationOf,
  countsFor,
  type Stage,
  stageOf,
  stageOfName,
  stageOfSite,
  stageRank,
} from './stage.ts';

/** What is nearer to a cluster comes first, and a source before a file that may be made from it. */
const kindOrder: readonly FoundSetup['kind'][] = ['release', 'kustomization', 'chart', 'manifests'];
/** Parts of a path that tell no set-up from another. */
const commonNames =
  /^(\.|k8s|kubernetes|kube|kustomize|deploy|deployments?|manifests?|overlays?|helm|charts?|apps?|helm-?release|release|helmfile|infra|src)$/;
const renderedPath = /\b(releases?|dist|rendered|generated|install|bundle)\b/i;
const maxNameLength = 40;

/**
 * Infers the stage from the path, or else from the site, values files, release name and namespace.
 */
export function stageOfFound(repository: Repository, found: FoundSetup): Stage {
  const { paths, site = '', stageHints = [] } = found;
  const own = stageOf(repository, paths[0] ?? '.');
  if (own !== 'unmarked' || found.isCi) return own;
  const hinted = [stageOfSite(site), ...stageHints.map(stageOfName)];
  return hinted.find((one) => ['production', 'staging', 'development'].includes(one)) ?? own;
}

export function rankCandidates(repository: Repository, found: readonly FoundSetup[]): FoundSetup[] {
  const keyed = found.map((one) => ({
    one,
    key: [
      Number(one.isCi ?? false),
      stageRank(stageOfFound(repository, one)),
      Number(hasOnlySentinels(one)),
      Number(one.settings?.set !== undefined),
      Number(isSingleServer(one)),
      Number(one.isBundled ?? false),
      kindOrder.indexOf(one.kind),
      one.paths[0]?.split('/').length ?? 0,
      one.inputs.length,
    ],
  }));
  const compare = (a: readonly number[], b: readonly number[]) =>
    a.map((value, index) => value - (b[index] ?? 0)).find(Boolean) ?? 0;
  return keyed.sort((a, b) => compare(a.key, b.key)).map(({ one }) => one);
}

/** A set-up with a failover has more to test. */
function isSingleServer({ objects = [], serverCount }: FoundSetup): boolean {
  if (serverCount !== undefined) return serverCount === 1;
  const servers = serversOf(objects);
  return servers.length === 1 && servers[0]?.replicas === 1;
}

/**
 * The set-ups to list, each with its copies: the sites of its application, the examples and the
 * rendered files that deploy the same Redis objects. Another application's equal Redis is no copy.
 */
export function withCopies(
  repository: Repository,
  found: readonly FoundSetup[],
): Map<FoundSetup, FoundSetup[]> {
  const listed = new Map<FoundSetup, FoundSetup[]>(found.map((one) => [one, []]));
  for (const equal of Map.groupBy(found, (one) => fingerprintOf(one) ?? one).values()) {
    const applications = new Map<string, FoundSetup>();
    for (const one of equal) {
      const [path = '.'] = one.paths;
      const isDerived =
        !countsFor(stageOfFound(repository, one), 'unmarked') ||
        (one.kind === 'manifests' && renderedPath.test(path));
      const application = applicationOf(path);
      const original = (isDerived ? equal[0] : applications.get(application)) ?? one;
      if (original === one) applications.set(application, one);
      else {
        listed.get(original)?.push(one);
        listed.delete(one);
      }
    }
  }
  return listed;
}

/**
 * Without namespaces, objects' annotations, and the labels and annotations that an overlay puts on
 * everything.
 */
function fingerprintOf({ objects, settings, fingerprint }: FoundSetup): string | undefined {
  if (objects === undefined) return fingerprint;
  const kept = selectRedis(objects, { selector: settings?.selector ?? null }).kept.filter(
    ({ kind }) => !['Namespace', 'CustomResourceDefinition'].includes(kind),
  );
  const isCommon = (key: string, value: unknown) =>
    kept.every(
      ({ metadata }) => metadata.labels?.[key] === value || metadata.annotations?.[key] === value,
    );
  const isIgnored = (key: string, value: unknown) =>
    key === 'annotations'
      ? Object.entries(asMap(value)).every((entry) => isCommon(...entry))
      : typeof value === 'string' && (key === 'namespace' || isCommon(key, value));
  const replacer = (key: string, value: unknown) => (isIgnored(key, value) ? undefined : value);
  const texts = kept
    .map((object) => JSON.stringify({ ...object, metadata: object.metadata.name }, replacer))
    .map((text) => canonicalJson(JSON.parse(text)));
  return texts.length === 0 ? undefined : [...new Set(texts)].sort().join('\n');
}

/** Names each set-up by the shortest unique suffix of its path, in letters, digits and dashes. */
export function namesOf(found: readonly FoundSetup[]): string[] {
  const taken = new Set<string>();
  const choices = found.map(({ paths: [path = '.'], settings, site }) => {
    const parts = [
      ...path.replace(/\.(ya?ml|json)(\.gotmpl)?$/i, '').split('/'),
      ...(settings?.releaseName ? [settings.releaseName] : []),
      ...(settings?.selector ? [posix.basename(settings.selector.replaceAll('=', '/'))] : []),
    ].filter((part) => !commonNames.test(part.toLowerCase()));
    const ends = parts.map((_, index) => [...new Set(parts.slice(-index - 1))].join('-'));
    return (ends.length === 0 ? ['redis'] : ends).map((end) =>
      slugOf(site ? `${end}-${site}` : end),
    );
  });
  const counts = Map.groupBy(
    choices.flatMap((names) => [...new Set(names)]),
    (name) => name,
  );
  return choices.map((names, index) => {
    let name = names.find((one) => counts.get(one)?.length === 1) ?? names[0] ?? 'redis';
    while (taken.has(name)) name = `${name}-${index + 1}`;
    taken.add(name);
    return name;
  });
}

function slugOf(text: string): string {
  const slug = text.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return slug.slice(-maxNameLength).replaceAll(/^-|-$/g, '') || 'redis';
}
