/** Which keys of which Secrets an object reads, and which of them hold a password. */

import { posix } from 'node:path';
import type { Container } from '../../kube/resolved/pod.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { surePasswordWord } from '../../model/text/password-names.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { aclUsers } from '../login/candidates.ts';
import { contentOf } from '../select/pod-texts.ts';
import { textsIn } from '../select/source-index.ts';
import { commandOf, containersOf, withoutComments } from '../server/texts.ts';

export interface SecretUse {
  readonly name: string;
  readonly reader: KubeObject;
  /** Left out for an operator's resource. */
  readonly container?: string;
  /** The variable that gets a single key. */
  readonly variable?: string;
  readonly path: YamlPath;
  readonly optional: boolean;
  /** Whether the reader gets every key, as with `envFrom`. */
  readonly isWhole: boolean;
  /** The keys that it names; of a whole Secret, those that its commands and files show. */
  readonly keys: readonly string[];
  isPassword(key: string): boolean;
  /** Whether the reader would notice that this key of a whole Secret is absent. */
  reads(key: string): boolean;
}

const passwordWord = new RegExp(
  String.raw`^(\w*${surePasswordWord}|pw|(master|primary|redis)?auth|secret|token)$`,
);
/** The passphrase of a private key has to fit that key. */
const otherContentWord = /^(tls|ssl|key|keystore|truststore|cert|jks|p12)$/;
/** The last word of a name says what it holds: `AUTH_USER` is a user. */
const contentWord =
  /^(user(name)?|url|uri|dsn|host(name)?|addr(ess)?|port|db|name|string|crt|cert|key|pem|acl|conf(ig)?|json|ya?ml|sh|env|args|flags|hash|sha256|enabled|file|path)$/;

function wordsOf(name: string): readonly string[] {
  return name
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/\.txt$/, '')
    .split(/[^a-z\d]+/);
}

/** Whether the names under which a value is known call it a password, and none anything else. */
export function namesPassword(...names: readonly string[]): boolean {
  const all = names.map(wordsOf);
  return (
    !all.some((words) => contentWord.test(words.at(-1) ?? '')) &&
    !all.flat().some((word) => otherContentWord.test(word)) &&
    all.flat().some((word) => passwordWord.test(word))
  );
}

export function secretUses(
  objects: readonly KubeObject[],
  reader: KubeObject,
): readonly SecretUse[] {
  if (isCustomResource(reader)) {
    // These are for Prometheus, which does not run here.
    const isRead = !reader.apiVersion.startsWith('monitoring.coreos.com/');
    return isRead ? resourceUses(reader, reader.spec, ['spec']) : [];
  }
  const containers = containersOf(objects, reader);
  if (containers.length === 0) return [];
  const users = ['default', ...aclUsers(objects, reader)];
  return containers.flatMap((container) => {
    const pod = { objects, reader, container, users, text: containerText(container) };
    const uses = [...variableUses(pod), ...environmentUses(pod), ...fileUses(pod)];
    return uses.map((use) => ({ ...use, container: container.name }));
  });
}

interface Reading {
  readonly objects: readonly KubeObject[];
  readonly reader: KubeObject;
  readonly container: Container;
  /** A key is often named after the ACL user whose password it holds. */
  readonly users: readonly string[];
  /** The container's commands, variables and files. */
  readonly text: string;
}

function containerText(container: Container): string {
  const { env, lifecycle, readinessProbe, livenessProbe, startupProbe } = container.spec;
  return [
    commandOf(container),
    textsIn([lifecycle, readinessProbe, livenessProbe, startupProbe]).join(' '),
    ...asList(env).flatMap((entry) => textsIn(asMap(entry).value)),
    ...[...container.files.values()].map(({ text }) => withoutComments(text)),
  ].join('\n');
}

/** A variable in a place where only a password can stand. */
const passwordPlace =
  /(?:\b(?:requirepass|masterauth|primaryauth|sentinel-pass|auth-pass[ \t]+\S+)|-cli\b[^\n|;&]{0,200}?[ \t](?:-a|--pass))[ \t=]+\\?["']?\$[({]?(\w+)/g;

function passwordVariables(text: string): readonly string[] {
  return [...text.matchAll(passwordPlace)].map(([, name = '']) => name);
}

function variableUses({ reader, container, text }: Reading): readonly SecretUse[] {
  return asList(container.spec.env).flatMap((entry, index) => {
    const variable = String(asMap(entry).name);
    const { name, key, optional } = asMap(asMap(asMap(entry).valueFrom).secretKeyRef);
    if (typeof name !== 'string') return [];
    return {
      name,
      reader,
      variable,
      path: [...container.origin.path, 'env', index, 'valueFrom', 'secretKeyRef'],
      optional: optional === true,
      isWhole: false,
      keys: [String(key)],
      isPassword: (one: string) =>
        passwordVariables(text).includes(variable) ||
        namesPassword(variable) ||
        namesPassword(variable, one),
      reads: () => true,
    };
  });
}

/** The servers' images read these themselves. */
const imageVariable = /^(REDIS|VALKEY)_\w*(ARGS|FLAGS|TLS|ACL)/;

function environmentUses({ objects, reader, container, text }: Reading): readonly SecretUse[] {
  const sources = asList(container.spec.envFrom).map(asMap);
  const defined = [
    ...asList(container.spec.env).map((entry) => asMap(entry).name),
    ...[...text.matchAll(/(?:^|[\s;])(\w+)=(?!["']?\$\{?\1\b)/gm)].map(([, name]) => name),
    ...sources.flatMap(({ configMapRef, secretRef, prefix = '' }) => {
      const [kind, { name }] = configMapRef
        ? ['ConfigMap', asMap(configMapRef)]
        : ['Secret', asMap(secretRef)];
      const object = objects.find((one) => one.kind === kind && one.metadata.name === name);
      return Object.keys(contentOf(object)).map((key) => `${prefix}${key}`);
    }),
  ];
  const used = [...text.matchAll(/\$[({]?(\w+)/g)].map(([, name = '']) => name);
  const isPassword = (variable: string): boolean =>
    passwordVariables(text).includes(variable) || namesPassword(variable);
  return sources.flatMap((source, index) => {
    const { name, optional } = asMap(source.secretRef);
    if (typeof name !== 'string') return [];
    const prefix = String(source.prefix ?? '');
    return {
      name,
      reader,
      path: [...container.origin.path, 'envFrom', index, 'secretRef'],
      optional: optional === true,
      isWhole: true,
      keys: used
        .filter((one) => one.startsWith(prefix) && !defined.includes(one) && isPassword(one))
        .map((one) => one.slice(prefix.length)),
      isPassword: (key: string) => isPassword(prefix + key),
      reads: (key: string) => used.includes(prefix + key) || imageVariable.test(prefix + key),
    };
  });
}

function fileUses({ reader, container, users, text }: Reading): readonly SecretUse[] {
  const volumes = asList(container.pod.volumes).map(asMap);
  return asList(container.spec.volumeMounts).flatMap((mount) => {
    const { name: volume, mountPath, subPath } = asMap(mount);
    const index = volumes.findIndex(({ name }) => name === volume);
    const { secret, projected } = volumes[index] ?? {};
    const sources = [secret, ...asList(asMap(projected).sources).map((one) => asMap(one).secret)];
    const shown = subPath
      ? [String(subPath)]
      : filesBelow(String(mountPath), text).filter(
          (file) => !container.files.has(posix.join(String(mountPath), file)),
        );
    return sources.map(asMap).flatMap(({ name, secretName = name, items, optional }) => {
      if (typeof secretName !== 'string') return [];
      const files = new Map(asList(items).map((one) => [String(asMap(one).key), asMap(one).path]));
      return {
        name: secretName,
        reader,
        path: [...container.podOrigin.path, 'volumes', index],
        optional: optional === true,
        isWhole: files.size === 0,
        keys: files.size > 0 ? [...files.keys()] : shown,
        isPassword: (key: string) => {
          const file = posix.basename(String(subPath ? mountPath : (files.get(key) ?? key)));
          return users.includes(key) || namesPassword(key, file);
        },
        reads: (key: string) =>
          subPath ? key === subPath : text.includes(key) || /\.(crt|key|pem|acl|conf)$/.test(key),
      };
    });
  });
}

/** The names of the files in a folder that a text spells out. */
function filesBelow(folder: string, text: string): readonly string[] {
  const [first = '', ...rest] = text.split(`${folder.replace(/\/+$/, '')}/`);
  return rest.flatMap((after, index) => {
    const isInOtherPath = /[\w.]$/.test(index === 0 ? first : (rest[index - 1] ?? ''));
    return isInOtherPath ? [] : (/^\w[\w.-]*(?![\w.$*{/-])/.exec(after)?.[0] ?? []);
  });
}

/** Operators name a Secret as `fooSecret: {name, key}`, `secretKeyRef` or `secretName: NAME`. */
function resourceUses(reader: KubeObject, value: unknown, path: YamlPath): readonly SecretUse[] {
  const fields = path.filter((step) => typeof step === 'string');
  const field = fields.at(-1) ?? '';
  if (/pullSecret/i.test(field)) return [];
  const reference = /secret(Name|Path|(Key)?Ref)?$/i.test(field) ? referenceIn(field, value) : null;
  if (reference === null) {
    const inner = Array.isArray(value) ? [...value.entries()] : Object.entries(asMap(value));
    return inner.flatMap(([step, one]) => resourceUses(reader, one, [...path, step]));
  }
  const { name, key, optional } = reference;
  const isOther = fields.flatMap(wordsOf).some((word) => /^(tls|ssl|acl|cert\w*)$/.test(word));
  const place = fields.slice(-2).flatMap(wordsOf);
  const isLogin = place.some((word) => word !== 'secret' && passwordWord.test(word));
  return [
    {
      name: String(name),
      reader,
      path,
      optional: optional === true,
      isWhole: key === undefined,
      keys: key === undefined ? [] : [String(key)],
      isPassword: (one) =>
        !isOther &&
        (namesPassword(one) ||
          (key !== undefined &&
            (isLogin || field === 'redisSecret') &&
            namesPassword(one, 'auth'))),
      reads: () => true,
    },
  ];
}

function referenceIn(field: string, value: unknown): JsonMap | null {
  // Spotahome's RedisFailover reads a fixed key.
  if (typeof value === 'string' && value !== '') {
    return field === 'secretPath' ? { name: value, key: 'password' } : { name: value };
  }
  return isMap(value) && typeof value.name === 'string' ? value : null;
}
