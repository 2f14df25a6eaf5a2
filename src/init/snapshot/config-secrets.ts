/**
 * Redis's configuration in a Secret. It passes through a snapshot as a ConfigMap that a server
 * mounts, so the same rules find its passwords. Pure.
 */

import { containersIn } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isRedisConfig, redisPartsOf } from '../../redact/redis-parts.ts';
import { wordsOf } from '../../source/server/settings.ts';
import type { SecretUse } from '../../source/stand-ins/secret-uses.ts';
import { gets, secretOf, type UsedSecret } from './secrets.ts';

/** For each Secret with a configuration, a ConfigMap with those keys and a pod that reads them. */
export function configCopies(
  used: readonly UsedSecret[],
  deployed: readonly KubeObject[],
): readonly KubeObject[] {
  const { containers } = redisPartsOf(deployed);
  const isOfRedis = ({ reader, container }: SecretUse): boolean =>
    deployed.includes(reader) &&
    containersIn(reader).every(({ name, spec }) => name !== container || containers.has(spec));
  return used.flatMap(({ secret, uses }) => {
    const files = [...textsByKey(secret)]
      .filter(([key]) => uses.some((use) => gets(use, key) && isOfRedis(use)))
      // A comment in a Secret may hold anything.
      .map(([key, text]) => [key, text.replaceAll(/^[ \t]*#.*\n?/gm, '')] as const)
      .filter(([, text]) => hasOnlyDirectives(text));
    if (files.length === 0) return [];
    const metadata = copyMetadata(secret);
    const server = {
      name: 'redis',
      image: 'redis',
      command: ['redis-server', ...files.map(([key]) => `/${key}`)],
      volumeMounts: [{ name: 'redis', mountPath: '/' }],
    };
    const volumes = [{ name: 'redis', configMap: { name: metadata.name } }];
    return [
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: Object.fromEntries(files) },
      { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [server], volumes } },
    ];
  });
}

/** An ACL file is a configuration of `user` directives. No rule finds a password that one removes or quotes. */
function hasOnlyDirectives(text: string): boolean {
  const lines = text.match(/\S.*/g) ?? [];
  return (
    !/\s["']?[<!]\S|\s>["']/.test(text) &&
    lines.every((line) => /^[a-z][\w.-]*[ \t]+[^\s=:]/i.test(line)) &&
    (isRedisConfig(text) || lines.some((line) => /^user \S+ (.* )?(on|off)\b/.test(line)))
  );
}

/** A number, a switch, a path, a reference to a variable, or a value that we replaced. */
const harmlessWord = /^(|yes|no|stand-in|[\d.]+[kmg]?b?|\.?\/.*|\$[({]?\w+[)}]?)$/;
const longMixedWord = /(?<![a-z\d])(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{16}/;

/**
 * Whether a configuration may still hold a secret. Redis refuses a directive that it does not know,
 * so free text stands only in a module's arguments and settings, and in a command's new name.
 */
export function mayHoldSecret(text: string): boolean {
  return text.split('\n').some((line) => {
    const words = wordsOf(line.toLowerCase());
    const [name = '', ...values] = words;
    if (words.includes('rename-command')) return !harmlessWord.test(words.at(-1) ?? '');
    if (name === 'loadmodule' || /[._]/.test(name))
      return !values.every((word) => harmlessWord.test(word));
    return name !== 'sentinel' && values.some((word) => longMixedWord.test(word));
  });
}

/** No real object has a colon in its name. */
function copyMetadata({ metadata: { name, namespace } }: KubeObject): KubeObject['metadata'] {
  return { name: `${name}:`, ...(namespace && { namespace }) };
}

/** The texts that these copies have for a Secret, by key. */
export function configIn(
  copies: readonly KubeObject[],
  secret: KubeObject,
): ReadonlyMap<string, string> {
  const { name, namespace } = copyMetadata(secret);
  return textsByKey(
    copies.find(({ metadata }) => metadata.name === name && metadata.namespace === namespace),
  );
}

/** The Secret without its configuration, which would otherwise count as one long password. */
export function withoutConfig(secret: KubeObject, copies: readonly KubeObject[]): KubeObject {
  const config = configIn(copies, secret);
  return secretOf(
    secret.metadata,
    [...textsByKey(secret)].filter(([key]) => !config.has(key)),
  );
}
