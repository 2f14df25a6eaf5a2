import { UsageError } from '../model/errors.ts';
import { changeAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { podTemplatePath } from './pod-template.ts';
import { textsByKey } from './resolved/objects.ts';

/**
 * The value under a key of one of the manifests' Secrets, as text.
 * @throws UsageError naming the flag that asks for it, when it is not there
 */
export function secretValueOf(
  objects: readonly KubeObject[],
  { name, key }: { readonly name: string; readonly key: string },
  flag: string,
): string {
  const where = `${flag} secret:${name}/${key}`;
  const secret = objects.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name);
  if (!secret) {
    throw new UsageError(
      `${where}: the manifests contain no Secret ${name}; ${secretsText(objects)}`,
    );
  }
  const value = textsByKey(secret).get(key);
  if (value) return value;
  throw new UsageError(
    `${where}: the Secret has no such key, or it is empty; it has ${keysText(secret)}`,
  );
}

/** The Secrets that there are, with their keys, for a message about one that is not. */
export function secretsText(objects: readonly KubeObject[]): string {
  const secrets = objects
    .filter(({ kind }) => kind === 'Secret')
    .map((secret) => `${secret.metadata.name} (${keysText(secret)})`);
  return secrets.length === 0 ? 'they have no Secret at all' : `they have ${secrets.join(', ')}`;
}

function keysText(secret: KubeObject): string {
  return [...textsByKey(secret).keys()].join(', ') || 'no keys';
}

/** A variable for our own pods, and its key in our Secret. */
interface SecretVariable {
  readonly variable: string;
  readonly key: string;
  readonly value: string;
}

/** Sets variables in all containers of our pods: `held` from a Secret, `plain` directly. */
export function withSecret(
  objects: readonly KubeObject[],
  name: string,
  held: readonly SecretVariable[],
  plain: readonly { readonly name: string; readonly value: string }[] = [],
): KubeObject[] {
  if (held.length === 0) return [...objects];
  const secret: KubeObject = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name },
    stringData: Object.fromEntries(held.map(({ key, value }) => [key, value])),
  };
  const variables = [
    ...held.map(({ variable, key }) => ({
      name: variable,
      valueFrom: { secretKeyRef: { name, key } },
    })),
    ...plain,
  ];
  return [
    secret,
    ...objects.map((object) => {
      const path = podTemplatePath(object);
      if (path === null) return object;
      return changeAt(object, [...path, 'spec', 'containers'], (containers) =>
        (containers as readonly { env?: readonly unknown[] }[]).map((container) => ({
          ...container,
          env: [...(container.env ?? []), ...variables],
        })),
      ) as KubeObject;
    }),
  ];
}
