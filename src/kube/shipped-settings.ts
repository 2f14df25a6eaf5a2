import { InfrastructureError, UsageError } from '../model/errors.ts';
import { asMap, changeAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { withSourceOf } from './manifest-source.ts';

/** The line with the timeout in redis.conf or sentinel.conf. */
const timeoutLine = /^(cluster-node-timeout|sentinel down-after-milliseconds \S+) \d+$/gm;

/** Shipped objects with another node timeout (Sentinel: down-after-milliseconds). */
export function withNodeTimeout(
  objects: readonly KubeObject[],
  nodeTimeoutMs: number,
): KubeObject[] {
  if (!Number.isInteger(nodeTimeoutMs) || nodeTimeoutMs <= 0) {
    throw new UsageError(`node timeout ${nodeTimeoutMs} ms: expected a whole number above 0`);
  }
  let changed = 0;
  const result = objects.map((object) => {
    if (object.kind !== 'ConfigMap') return object;
    const data = Object.entries(asMap(object.data)).map(([name, text]) => {
      if (typeof text !== 'string') return [name, text];
      const set = text.replace(timeoutLine, (_, setting: string) => {
        changed++;
        return `${setting} ${nodeTimeoutMs}`;
      });
      return [name, set];
    });
    return withSourceOf({ ...object, data: Object.fromEntries(data) }, object);
  });
  if (changed === 0) {
    throw new InfrastructureError('the shipped manifests contain no node timeout to set');
  }
  return result;
}

const userVariable = /(?<=name: REDIS_USER\b.*\n +value: )default$/m;

/**
 * The text of a shipped file whose servers know this ACL user in place of the default one.
 * @throws UsageError for a file that has no such variant, or a name that redis.conf would not take
 */
export function withUser(text: string, user: string): string {
  if (!userVariable.test(text)) {
    throw new UsageError(
      '--auth-user: of the shipped manifests only --topology cluster-auth can have an ACL user',
    );
  }
  if (!/^[\w.-]+$/.test(user)) {
    throw new UsageError(`--auth-user ${user}: expected letters, digits, _, . and -`);
  }
  return text.replace(userVariable, `'${user}'`);
}

/**
 * Shipped objects whose claims ask for this StorageClass.
 * @throws UsageError when they have no claims
 */
export function withStorageClass(objects: readonly KubeObject[], name: string): KubeObject[] {
  const hasClaims = ({ spec }: KubeObject) => 'volumeClaimTemplates' in asMap(spec);
  if (!objects.some(hasClaims)) {
    throw new UsageError(
      '--storage-class: this topology keeps nothing on disks; Sentinels with claims are --topology sentinel-claims',
    );
  }
  return objects.map((object) => {
    if (!hasClaims(object)) return object;
    const named = changeAt(object, ['spec', 'volumeClaimTemplates'], (claims) =>
      (claims as readonly unknown[]).map((claim) =>
        changeAt(asMap(claim), ['spec'], (spec) => ({ ...asMap(spec), storageClassName: name })),
      ),
    );
    return withSourceOf(named as KubeObject, object);
  });
}
