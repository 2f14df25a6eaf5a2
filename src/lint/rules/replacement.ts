/** What a server loses when another one takes over its job, as when a team replaces its chart. */

import { chartContent, subchartFiles } from '../../kube/helm/chart-content.ts';
import { type ChartOrigin, chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { podLabelsOf } from '../../kube/object-facts.ts';
import { below } from '../../kube/resolved/origin.ts';
import { memoryLimitBytes } from '../../kube/validation/quantity.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
import { mayOutlivePod } from '../../source/server/persistence.ts';
import { settingValue } from '../../source/server/server.ts';
import { dataClaims, folderInClaim, isRenamed, sharedClaim } from '../predecessors.ts';
import type { LintedRelease, ReleaseProblem, ReleaseRule } from '../rule.ts';
import { isOnlyReplica, type Subject } from '../subject.ts';

function onlyMaster({ servers }: LintedRelease): Subject | undefined {
  const [only, another] = servers.filter(
    (one) => one.kind === 'data' && one.replicas !== 0 && !isOnlyReplica(one),
  );
  return another ? undefined : only;
}

/** Builds a rule's check from a comparison of a new server with the server that it replaces. */
function replacementCheck(
  compare: (server: Subject, old: Subject) => Omit<ReleaseProblem, 'severity'> | null,
): ReleaseRule['check'] {
  return (release, previous, predecessors) => {
    const [only, oldOnly] = [onlyMaster(release), onlyMaster(previous)];
    return release.servers.flatMap((server) => {
      const old = predecessors.get(server) ?? (server === only ? oldOnly : undefined);
      if (!old) return [];
      const leavesClaim = dataClaims(old).length > 0 && !sharedClaim(server, old);
      const isReplaced = isRenamed(server, old) || (server === only && leavesClaim);
      const problem = isReplaced ? compare(server, old) : null;
      return problem ? { ...problem, severity: 'warning' } : [];
    });
  };
}

/** From the least durable to the most. */
const durabilities = [
  'no data that outlives its pod',
  'only snapshots',
  'an append-only file',
  'an append-only file with appendfsync always',
] as const;

/** An index into `durabilities`. `hidden` stands for a setting that lint cannot read. */
function durabilityOf(server: Subject, hidden: 'weakest' | 'strongest'): number {
  if (!mayOutlivePod(server)) return 0;
  const isStrong = hidden === 'strongest';
  if (!(settingValue(server, 'appendonly') ?? isStrong)) return 1;
  const sync = settingValue(server, 'appendfsync');
  return (sync === null ? isStrong : sync === 'always') ? 3 : 2;
}

export const lowerDurability = replacementCheck((server, old) => {
  const [from, to] = [durabilityOf(old, 'weakest'), durabilityOf(server, 'strongest')];
  if (to >= from) return null;
  return {
    origin: server.container.origin,
    message: `it has ${durabilities[to]}, but replaces ${objectName(old.workload)}, which had ${to === 0 ? 'a persistent volume' : durabilities[from]}`,
  };
});

export const lowerMemoryLimit = replacementCheck(({ container }, old) => {
  const [from, to] = [memoryLimitBytes(old.container.spec), memoryLimitBytes(container.spec)];
  if (to === 0 || (from !== 0 && to >= from)) return null;
  const path = ['resources', 'limits', 'memory'];
  return {
    origin: below(container.origin, ...path),
    message: `it has a memory limit of ${valueAt(container.spec, path)}, but replaces ${objectName(old.workload)}, which had ${valueAt(old.container.spec, path) ?? 'none'}`,
  };
});

/** A rehearsal may miss this, because the old pod often stops first. */
export const overlapOnClaim: ReleaseRule['check'] = (release, _, predecessors) =>
  [...predecessors].flatMap(([server, old]): ReleaseProblem[] => {
    const claim = sharedClaim(server, old);
    if (claim === undefined || !isRenamed(server, old) || old.replicas === 0) return [];
    const [from, to] = [old, server].map((one) => folderInClaim(one, claim));
    if (from !== null && to !== null && from !== to) return [];
    const stays = release.servers.some(
      (one) => !isRenamed(one, old) && one.replicas !== 0 && sharedClaim(server, one),
    );
    const path = ['affinity', 'podAntiAffinity', 'requiredDuringSchedulingIgnoredDuringExecution'];
    const waits = asList(valueAt(server.container.pod, path)).some((term) =>
      matchesSelector(asMap(term).labelSelector, podLabelsOf(old.workload)),
    );
    if (waits && !stays) return [];
    const state = stays ? 'keeps running on it' : 'may still be writing to it';
    return [
      {
        origin: below(server.container.origin, 'volumeMounts'),
        severity: stays && from !== null && to !== null ? 'error' : 'warning',
        message: `it mounts claim ${claim} while ${objectName(old.workload)} ${state}`,
      },
    ];
  });

/** The values below a subchart's key, if the chart lacks that subchart and does not read them itself. */
function unreadValues(
  { release, values }: ChartOrigin,
  keys: readonly string[],
): readonly string[] {
  const [key = ''] = keys.slice(-1);
  const parent = keys.slice(0, -1).reduce(subchartFiles, chartContent(release.chart));
  if (subchartFiles(parent, key).size > 0) return [];
  const text = [...parent]
    .flatMap(([path, read]) => (/^(charts\/|values\.yaml)/.test(path) ? [] : read().toString()))
    .join('\n');
  // A template that takes the whole map, as with `with` or `index`, may read anything in it.
  const wholeMaps = [...text.matchAll(/\.Values(?:\.| +")([\w-]+)(?![\w.-])/g)];
  if (wholeMaps.some(([, name]) => name === key)) return [];
  const prefix = `${keys.join('.')}.`;
  return [...values.keys()].filter((name) => {
    const inner = name.slice(prefix.length).split('.')[0];
    return name.startsWith(prefix) && !text.includes(`${key}.${inner}`);
  });
}

export function orphanedValues(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const objects = [...release.servers.map(({ workload }) => workload), ...release.objects];
  return previous.servers.flatMap(({ workload }): ReleaseProblem[] => {
    // Helm names a subchart's template after its key: shop/charts/redis/templates/master.yaml.
    const [folder = ''] = chartOriginOf(workload)?.template.split('/templates/') ?? [];
    const [root, ...keys] = folder.split('/charts/');
    const from = (path: string) =>
      objects.find((one) => chartOriginOf(one)?.template.startsWith(`${path}/`));
    const object = keys.length > 0 && !from(folder) ? from(String(root)) : undefined;
    const chart = object && chartOriginOf(object);
    if (!object || !chart) return [];
    const shortened = unreadValues(chart, keys).map((name) =>
      name.split('.', keys.length + 1).join('.'),
    );
    const names = [...new Set(shortened)];
    if (names[0] === undefined) return [];
    return [
      {
        origin: { object, path: ['metadata', 'name'] },
        file: chart.valuesFile(names[0]),
        severity: 'warning',
        message: `the chart no longer has the subchart ${keys.join('.')}, so these values have no effect: ${names.join(', ')}`,
      },
    ];
  });
}
