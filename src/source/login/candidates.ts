import { containersIn } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { valuesByPattern } from '../../model/text/secret-patterns.ts';
import { spelledPasswords } from '../server/passwords.ts';
import { commandOf, mountedFiles, revealedValueOf, withoutComments } from '../server/texts.ts';
import { secretReferences } from './secret-references.ts';

/** A text in a Secret that may be a password or a CA. */
export interface SecretText {
  readonly name: string;
  readonly key: string;
  /** 0 for the whole value; else which of the passwords within it, as in a redis.conf. */
  readonly index: number;
  readonly value: string;
}

/** A value that may be a password, from a Secret or spelled out. */
export interface PasswordCandidate {
  readonly value: string;
  /** For a message: `Secret redis, key password`. */
  readonly place: string;
}

/** Credentials found in the servers' pods. Only a login attempt shows which are valid. */
export interface Candidates {
  readonly passwords: readonly PasswordCandidate[];
  /** Possible ACL users, without `default`. */
  readonly users: readonly string[];
}

/** These bound the logins that are tried. */
const maxPasswords = 32;
const maxUsers = 32;

/** Every value of the Secrets, and the passwords within each. */
export function secretTexts(objects: readonly KubeObject[]): readonly SecretText[] {
  return objects
    .filter(({ kind }) => kind === 'Secret')
    .flatMap((secret) =>
      [...textsByKey(secret)].flatMap(([key, text]) =>
        // A script's `$(cat FILE)` drops the last line break.
        [text, text.replace(/\r?\n$/, ''), ...valuesByPattern(withoutComments(text))].map(
          (value, index) => ({ name: secret.metadata.name, key, index, value }),
        ),
      ),
    );
}

export function candidatesOf(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[],
): Candidates {
  const references = workloads.flatMap(secretReferences);
  const all = secretTexts(objects);
  const given = references.flatMap(({ name, keys }) =>
    all.filter((text) => text.name === name && (keys?.includes(text.key) ?? true)),
  );
  const passwords = [
    ...given.map((text) => ({ ...text, place: `Secret ${text.name}, key ${text.key}` })),
    ...spelledPasswords(objects, workloads),
  ]
    .filter(({ value }) => /^[^\n]{1,512}\n?$/.test(value))
    .filter(({ value }, at, list) => list.findIndex((one) => one.value === value) === at);
  const containers = workloads.flatMap((workload) => containersOf(objects, workload));
  const users = [
    ...workloads.flatMap((workload) => aclUsers(objects, workload)),
    ...containers.flatMap((container) =>
      [...container.variables.keys()]
        .filter((name) => /user/i.test(name))
        .map((name) => revealedValueOf(container, name)),
    ),
    // A key is often named after its user: `app`, `app-password`.
    ...given.map(({ key, value }) =>
      /user(name)?$/i.test(key) ? value : key.replace(/[-_.]?pass(word)?$/i, ''),
    ),
  ].filter((user) => typeof user === 'string');
  return {
    passwords: passwords.slice(0, maxPasswords),
    users: [...new Set(users)]
      .filter((user) => user !== 'default' && /^[\w.@:-]{1,64}$/.test(user))
      .slice(0, maxUsers),
  };
}

/** The users that ACL rules in the pods' files and commands enable. */
export function aclUsers(objects: readonly KubeObject[], workload: KubeObject): readonly string[] {
  const texts = [
    ...mountedFiles(objects, workload).map(({ text }) => withoutComments(text)),
    ...containersIn(workload).map(commandOf),
  ];
  const rule = /\b(?:user|setuser)[ \t]+["']?([\w.@:-]+)(?=[^\n]{0,500}?[ \t"']on\b)/gi;
  return texts
    .flatMap((text) => [...text.matchAll(rule)].map(([, user = '']) => user))
    .filter((user) => user !== 'default');
}
