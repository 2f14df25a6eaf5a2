import { createHash } from 'node:crypto';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hasChart, type Plan, type ProviderName } from '../../model/plan.ts';
import type { AssignedRow, StoredPart } from '../../model/suite-part.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import type { PlannedRow } from './choice.ts';

type CostedRow = Pick<PlannedRow, 'id' | 'fault' | 'hold' | 'claimed' | 'cost' | 'obstacle'>;

/**
 * Gives each row, the longest first, to the part that has least to do so far. Nothing is measured,
 * so every runner arrives at the same split.
 * @throws UsageError when a part would have nothing to run
 */
export function assignRows(rows: readonly CostedRow[], count: number): readonly AssignedRow[] {
  const runnable = rows.filter(({ obstacle }) => obstacle === null);
  if (count > runnable.length) {
    throw new UsageError(
      `--part: ${runnable.length} of the suite's rows can run here, which is too few for N = ${count}; every part needs one`,
    );
  }
  const costs = new Array<number>(count).fill(0);
  const parts = new Map<string, number>();
  for (const { id, cost } of runnable.toSorted((one, other) => other.cost - one.cost)) {
    const least = Math.min(...costs);
    const at = costs.indexOf(least);
    costs[at] = least + cost;
    parts.set(id, at + 1);
  }
  return rows.map(({ id, fault, hold, claimed }) => ({
    id,
    fault,
    hold,
    claimed,
    part: parts.get(id) ?? null,
  }));
}

/** The rows that a part runs, and those that no part can. */
export function rowsOfPart<Row extends Pick<CostedRow, 'id'>>(
  rows: readonly Row[],
  { index, rows: assigned }: Pick<StoredPart, 'index' | 'rows'>,
): readonly Row[] {
  return rows.filter(({ id }) =>
    assigned.some((row) => row.id === id && (row.part ?? index) === index),
  );
}

/**
 * Digests of what all parts of one suite have in common. What may differ between runners is left
 * out: the seed, the folders, the cluster, the namespace and generated secrets.
 */
export function suiteDigests(
  plan: Plan,
  provider: ProviderName,
  objects: readonly KubeObject[],
): Pick<StoredPart, 'settingsSha256' | 'setupSha256'> {
  const { nodes, zones, notReadyAfterMs, evictAfterMs, nodeImage } = plan.provider;
  const settings = {
    provider: { provider, nodes, zones, notReadyAfterMs, evictAfterMs, nodeImage },
    // The objects stand for the manifests, wherever they are.
    setup: { ...plan.setup, manifests: null },
    claims: plan.faults.claims,
    load: plan.load,
    assert: plan.assert,
  };
  // A chart may draw a password each time, and put it or its checksum into any object or annotation.
  const setup = hasChart(plan.setup)
    ? serversIn(objects).map(({ spec }) => JSON.stringify(spec, withoutKey('annotations')))
    : objects.filter(({ kind }) => kind !== 'Secret' && kind !== 'Namespace');
  return { settingsSha256: digestOf(settings), setupSha256: digestOf(setup) };
}

const withoutKey = (name: string) => (key: string, value: unknown) =>
  key === name ? undefined : value;

function digestOf(value: unknown): string {
  const text = JSON.stringify(value, (key, inner: unknown) => {
    if (key === 'namespace') return undefined;
    return typeof inner === 'string' ? portable(inner) : inner;
  });
  return createHash('sha256').update(text).digest('hex');
}

/** Without the checkout's path, a namespace in a host name, and a password that a digest would let one guess. */
function portable(text: string): string {
  return text
    .replace(`${process.cwd()}/`, '')
    .replaceAll(/\.[a-z0-9-]+\.svc\b/g, '.svc')
    .replace(/^([\w.-]*(?:pass|secret|token|key)[\w.-]*=).*$/i, '$1')
    .replace(/:\/\/[^/@\s]*@/, '://');
}
