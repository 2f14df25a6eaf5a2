/** Which keys of which Secrets an object reads, and which of them hold a password. */

import { posix } from 'node:path';
import type { Container } from '../../kube/resolved/pod.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import type {
  KeyReference,
  Reference,
  VolumeReference,
  WholeReference,
} from '../../kube/resolved/references.ts';
import { referencesOf } from '../../kube/resolved/references.ts';
import { isPlain, textOf } from '../../kube/resolved/value.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asMap, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { surePasswordWord } from '../../model/text/password-names.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { aclUsers } from '../login/candidates.ts';
import { commandOf, handlerTexts, withoutComments } from '../server/texts.ts';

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
    const reading = { container, users, text: containerText(container) };
    return referencesOf(container)
      .filter(({ kind }) => kind === 'Secret')
      .map((reference) => ({
        name: reference.name,
        reader,
        path: reference.origin.path,
        optional: reference.optional,
        container: container.name,
        ...readingOf(reference, reading),
      }));
  });
}

interface Reading {
  readonly container: Container;
  /** A key is often named after the ACL user whose password it holds. */
  readonly users: readonly string[];
  /** The container's commands, variables and files. */
  readonly text: string;
}

function containerText(container: Container): string {
  return [
    commandOf(container),
    handlerTexts(container).join(' '),
    ...[...container.variables.values()].flatMap(({ from, value }) =>
      from && !isPlain(value) ? [] : textOf(value),
    ),
    ...[...container.files.values()].map(({ text }) => withoutComments(text)),
  ].join('\n');
}

/** A variable in a place where only a password can stand. */
const passwordPlace =
  /(?:\b(?:requirepass|masterauth|primaryauth|sentinel-pass|auth-pass[ \t]+\S+)|-cli\b[^\n|;&]{0,200}?[ \t](?:-a|--pass))[ \t=]+\\?["']?\$[({]?(\w+)/g;

export function passwordVariables(text: string): readonly string[] {
  return [...text.matchAll(passwordPlace)].map(([, name = '']) => name);
}

type KeysRead = Pick<SecretUse, 'variable' | 'isWhole' | 'keys' | 'isPassword' | 'reads'>;

function readingOf(reference: Reference, reading: Reading): KeysRead {
  if (reference.via === 'key') return keyRead(reference, reading);
  return reference.via === 'whole'
    ? variablesRead(reference, reading)
    : filesRead(reference, reading);
}

function keyRead({ variable, key }: KeyReference, { text }: Reading): KeysRead {
  return {
    variable,
    isWhole: false,
    keys: [key],
    isPassword: (name) =>
      passwordVariables(text).includes(variable) ||
      namesPassword(variable) ||
      namesPassword(variable, name),
    reads: () => true,
  };
}

/** The servers' images read these themselves. */
const imageVariable = /^(REDIS|VALKEY)_\w*(ARGS|FLAGS|TLS|ACL)/;

function variablesRead({ prefix }: WholeReference, { container, text }: Reading): KeysRead {
  const defined = [
    // The keys that only a declaration shows are still to be supplied.
    ...[...container.variables.values()].flatMap(({ name, entry, value: [part] }) =>
      !entry && part?.kind === 'hidden' && part.reason === 'missing-object' ? [] : name,
    ),
    ...[...text.matchAll(/(?:^|[\s;])(\w+)=(?!["']?\$\{?\1\b)/gm)].map(([, name]) => name),
  ];
  const used = [...text.matchAll(/\$[({]?(\w+)/g)].map(([, name = '']) => name);
  const isPassword = (variable: string): boolean =>
    passwordVariables(text).includes(variable) || namesPassword(variable);
  return {
    isWhole: true,
    keys: used
      .filter((name) => name.startsWith(prefix) && !defined.includes(name) && isPassword(name))
      .map((name) => name.slice(prefix.length)),
    isPassword: (key) => isPassword(prefix + key),
    reads: (key) => used.includes(prefix + key) || imageVariable.test(prefix + key),
  };
}

function filesRead(
  { mount, items }: VolumeReference,
  { container, users, text }: Reading,
): KeysRead {
  // Only the resolved mount has its subPathExpr expanded.
  const { path, subPath } = container.mounts.find((own) => own.path === mount.path) ?? mount;
  const shown = subPath
    ? [subPath]
    : filesBelow(path, text).filter((file) => !container.files.has(posix.join(path, file)));
  return {
    isWhole: items.length === 0,
    keys: items.length > 0 ? items.map(({ key }) => key) : shown,
    isPassword: (key) => {
      const file = subPath ? path : (items.find((item) => item.key === key)?.path ?? key);
      return users.includes(key) || namesPassword(key, posix.basename(file));
    },
    reads: (key) =>
      subPath ? key === subPath : text.includes(key) || /\.(crt|key|pem|acl|conf)$/.test(key),
  };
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
