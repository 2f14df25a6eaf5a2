/** Stand-ins for the labels that pods require of their nodes. */
import { objectError, objectName } from '../../kube/manifest-source.ts';
import { mapsIn, withMaps } from '../../kube/specs.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap, changeAt, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { zoneLabel } from '../../model/kube/placement.ts';
import type { Plan } from '../../model/plan.ts';
import type { StandIn } from '../../model/report.ts';
import { nodeArchitecture } from '../../provider/embedded/agent/nodes.ts';

export type Labels = Readonly<Record<string, string>>;

interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values: readonly string[];
}

const hostnameLabel = 'kubernetes.io/hostname';

/** The labels that our nodes have already, each with the values that it can have there. */
const ownLabels: ReadonlyMap<string, RegExp> = new Map([
  [hostnameLabel, /^(embedded|rkc-)/],
  [zoneLabel, /^zone-[a-z]$/],
  ['kubernetes.io/arch', new RegExp(`^${nodeArchitecture}$`)],
  ['beta.kubernetes.io/arch', new RegExp(`^${nodeArchitecture}$`)],
  ['node-role.kubernetes.io/control-plane', /^$/],
  // A pod for another operating system could not run.
  ['kubernetes.io/os', /^/],
  ['beta.kubernetes.io/os', /^/],
]);

/** Storage, zones and the kubelet rely on those labels, so another key takes production's values. */
function aliasOf(key: string): string {
  return `stand-in.${key}`;
}

function keyFor(key: string, values: readonly unknown[]): string {
  const own = ownLabels.get(key);
  return own && !values.some((value) => own.test(String(value))) ? aliasOf(key) : key;
}

const termsPath = [
  'affinity',
  'nodeAffinity',
  'requiredDuringSchedulingIgnoredDuringExecution',
  'nodeSelectorTerms',
];

/** The object with an alias for each label whose required value our nodes cannot have. */
export function withLabelAliases(object: KubeObject): KubeObject {
  const aliased = (expression: JsonMap): JsonMap =>
    expression.operator === 'In'
      ? { ...expression, key: keyFor(String(expression.key), asList(expression.values)) }
      : expression;
  return withMaps(object, (spec) => {
    const all = [selectorOf(spec), ...termsOf(spec)].flat();
    if (
      !all.some(({ key, operator, values }) => operator === 'In' && keyFor(key, values) !== key)
    ) {
      return spec;
    }
    const selector = selectorOf(spec).map(({ key, values }) => [keyFor(key, values), values[0]]);
    const changed = changeAt(spec, termsPath, (terms) =>
      asList(terms).map((term) =>
        changeAt(asMap(term), ['matchExpressions'], (list) => asList(list).map(asMap).map(aliased)),
      ),
    );
    return {
      ...changed,
      ...(selector.length > 0 && { nodeSelector: Object.fromEntries(selector) }),
    };
  });
}

function selectorOf({ nodeSelector }: JsonMap): readonly Requirement[] {
  return Object.entries(asMap(nodeSelector)).flatMap(([key, value]) =>
    typeof value === 'string' ? { key, operator: 'In', values: [value] } : [],
  );
}

/** The alternatives of the required node affinity that labels can satisfy. */
function termsOf(spec: JsonMap): readonly (readonly Requirement[])[] {
  return asList(valueAt(spec, termsPath))
    .map(asMap)
    .filter(({ matchFields }) => !asList(matchFields).some((one) => asMap(one).operator === 'In'))
    .map(({ matchExpressions }) =>
      asList(matchExpressions)
        .map(asMap)
        .map(({ key, operator, values }) => ({
          key: String(key),
          operator: String(operator),
          values: asList(values).map(String),
        })),
    );
}

function holds({ key, operator, values }: Requirement, labels: Labels): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  if (value === undefined) return ['NotIn', 'DoesNotExist'].includes(operator);
  if (operator === 'Gt') return Number(value) > Number(values[0]);
  if (operator === 'Lt') return Number(value) < Number(values[0]);
  return (
    operator === 'Exists' ||
    (operator !== 'DoesNotExist' && values.includes(value) === (operator === 'In'))
  );
}

/** Labels that meet all requirements, and no more than needed; null when they contradict each other. */
function labelsFor(requirements: readonly Requirement[]): Labels | null {
  const entries: [string, string][] = [];
  for (const [key, group] of Map.groupBy(requirements, (one) => one.key)) {
    if (group.every((one) => holds(one, {}))) continue;
    const candidates = group.flatMap(({ operator, values }) => {
      if (operator === 'Gt') return String(Number(values[0]) + 1);
      return operator === 'Lt' ? String(Number(values[0]) - 1) : values;
    });
    const value = [...candidates, 'true', 'stand-in'].find((candidate) =>
      group.every((one) => holds(one, { [key]: candidate })),
    );
    if (value === undefined) return null;
    entries.push([key, value]);
  }
  return Object.fromEntries(entries);
}

/** The kinds of node, at least one of which a workload needs. */
interface Demand {
  readonly object: KubeObject;
  readonly choices: readonly (readonly Requirement[])[];
}

/** @param spreadKeys the labels of which each allowed value is a node of its own kind */
function demandsOf(object: KubeObject, spreadKeys: ReadonlySet<unknown>): readonly Demand[] {
  return mapsIn(object).flatMap((spec) => {
    const terms = termsOf(spec);
    if (terms.length === 0 && selectorOf(spec).length === 0) return [];
    const choices = (terms.length > 0 ? terms : [[]])
      .map((term) => [...selectorOf(spec), ...term].filter(({ key }) => !ownLabels.has(key)))
      .flatMap((all) => {
        const spread = all.find(({ key, operator }) => operator === 'In' && spreadKeys.has(key));
        return spread?.values.map((value) => [...all, { ...spread, values: [value] }]) ?? [all];
      })
      // Production cannot schedule such a pod either.
      .filter((all) => labelsFor(all) !== null);
    return choices.length > 0 ? { object, choices } : [];
  });
}

/**
 * The labels for each worker. Workloads whose requirements exclude each other get different nodes,
 * and every other one may run on all.
 * @throws UsageError when that takes more nodes or zones than the plan has
 */
export function nodeLabelsFor(
  objects: readonly KubeObject[],
  { nodes, zones }: Pick<Plan['provider'], 'nodes' | 'zones'>,
): { readonly nodeLabels: readonly Labels[]; readonly standIns: readonly StandIn[] } {
  const [hostKey, zoneKey] = [aliasOf(hostnameLabel), aliasOf(zoneLabel)];
  const topologyKeys = objects.flatMap(mapsIn).map(({ topologyKey }) => topologyKey);
  const spreadKeys = new Set([hostKey, zoneKey, ...topologyKeys]);
  const demands = objects.flatMap((object) => demandsOf(object, spreadKeys));
  const workers = Math.max(1, nodes - 1);
  const pools: Requirement[][] = [];
  const fits = (pool: readonly Requirement[], choice: readonly Requirement[]): boolean =>
    labelsFor([...pool, ...choice]) !== null;
  const place = (choices: Demand['choices']): boolean =>
    choices.some(
      (choice) => pools.find((pool) => fits(pool, choice))?.push(...choice) !== undefined,
    );
  const openers = demands.filter(
    ({ choices }) => !place(choices) && pools.push([...(choices[0] ?? [])]),
  );
  const zoneCount = new Set(pools.flatMap((pool) => labelsFor(pool)?.[zoneKey] ?? [])).size;
  const lacksZones = zones !== undefined && zoneCount > zones;
  const last = openers.at(-1);
  if (last !== undefined && (pools.length > workers || lacksZones)) {
    const names = [...new Set(openers.map(({ object }) => objectName(object)))].join(' and ');
    const flags = [
      ...(pools.length > workers ? [`--nodes ${pools.length + 1}`] : []),
      ...(lacksZones ? [`--zones ${zoneCount}`] : []),
    ];
    const { problem, position } = objectError(
      last.object,
      [],
      `the node labels that ${names} require exclude each other, so they need ${pools.length} workers of different kinds; pass ${flags.join(' ')}`,
    );
    throw new UsageError(problem, { kind: 'too-few-nodes', ...(position && { position }) });
  }
  for (const choice of demands.flatMap(({ choices }) => choices)) {
    const isSpread = choice.some(({ key }) => spreadKeys.has(key));
    if (isSpread && !place([choice]) && pools.length < workers) pools.push([...choice]);
  }
  for (const pool of pools) {
    for (const { choices } of demands) pool.push(...(choices.find((one) => fits(pool, one)) ?? []));
  }
  const zoneOf = new Map<string, number>();
  const nodeLabels = Array.from({ length: workers }, (_, worker) => {
    const labels = { ...labelsFor(pools[worker % pools.length] ?? []) };
    // A pod that is tied to one node or zone in production is tied to one here.
    if (worker >= pools.length) delete labels[hostKey];
    const zone = labels[zoneKey];
    if (zone !== undefined && zones !== undefined) {
      if (!zoneOf.has(zone)) zoneOf.set(zone, worker % zones);
      if (zoneOf.get(zone) !== worker % zones) delete labels[zoneKey];
    }
    return labels;
  });
  return { nodeLabels, standIns: describe(nodeLabels, nodes) };
}

/** Whether the stand-in labels of a worker allow the workload's pods. */
export function allows(labels: Labels, workload: KubeObject): boolean {
  return demandsOf(workload, new Set()).every(({ choices }) =>
    choices.some((choice) => choice.every((one) => holds(one, labels))),
  );
}

/** The alternatives that stand-in labels can meet; none if the workload requires nothing. */
export function requiredLabels(workload: KubeObject): Demand['choices'] {
  const choices = demandsOf(workload, new Set()).flatMap((demand) => demand.choices);
  return choices.some((choice) => choice.length === 0) ? [] : choices;
}

/** The workload without what it requires of stand-in labels. */
export function withoutRequiredLabels(workload: KubeObject): KubeObject {
  // A term without an expression would match no node.
  const anyNode = { key: hostnameLabel, operator: 'Exists' };
  const ownOf = (list: unknown) =>
    asList(list).filter((one) => ownLabels.has(String(asMap(one).key)));
  return withMaps(workload, (spec) => {
    if (termsOf(spec).length + selectorOf(spec).length === 0) return spec;
    const selector = Object.entries(asMap(spec.nodeSelector)).filter(([key]) => ownLabels.has(key));
    const changed = changeAt(spec, termsPath, (terms) =>
      asList(terms).map((term) =>
        changeAt(asMap(term), ['matchExpressions'], (list) => [...ownOf(list), anyNode]),
      ),
    );
    return { ...changed, nodeSelector: Object.fromEntries(selector) };
  });
}

function describe(nodeLabels: readonly Labels[], nodes: number): readonly StandIn[] {
  const all = nodeLabels.flatMap((labels) => Object.entries(labels));
  return [...Map.groupBy(all, ([key, value]) => `${key}=${value}`)].map(([name, { length }]) => {
    const total = nodeLabels.length;
    const some = length === total ? 'every worker' : `${length} of ${total} workers`;
    const original = [...ownLabels.keys()].find((key) => name.startsWith(`${aliasOf(key)}=`));
    const alias = original ? `, and the pods require it in place of ${original}` : '';
    const text = `label ${name} is on ${nodes === 1 ? 'the node' : some}${alias}`;
    return { kind: 'node-label', name, text };
  });
}
