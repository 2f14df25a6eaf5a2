/** The values in the manifests that may be passwords, in Secrets and outside them. */

import { objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { surePasswordWord } from '../../model/text/password-names.ts';
import { proseWord, valuesByPattern } from '../../model/text/secret-patterns.ts';
import {
  commandOf,
  mountedFiles,
  plainValueOf,
  revealedValueOf,
  withoutComments,
} from '../server/texts.ts';
import { secretReferences } from './secret-references.ts';

/** A value that may be a password. Only a running server can tell. */
export interface SpelledPassword {
  readonly value: string;
  /** The variable, key, directive or option that it follows. */
  readonly after: string;
  /** For a message: `ConfigMap redis, key redis.conf`. */
  readonly place: string;
  /** True for a `requirepass` value: a password that the server requires, not one that it sends. */
  readonly isRequired?: boolean;
}

interface Variable extends SpelledPassword {
  /** Its name, where that is not the ConfigMap's key. */
  readonly variable?: string;
}

/** A quoted or a bare word of a configuration file or a script. */
const word = String.raw`("(?:[^"\\\n]|\\.)*"|'[^'\n]*'|\S+)`;
const directive = 'requirepass|masterauth|primaryauth|sentinel-pass';
/** Each has two groups: the word before the password, and the password. */
const inText: readonly RegExp[] = [
  new RegExp(
    String.raw`\b(${directive})(?:["']?[ \t]+(?:\\\n\s*)?)(?!${proseWord} \w)${word}`,
    'gi',
  ),
  new RegExp(String.raw`\b(auth-pass)[ \t]+\S+[ \t]+${word}`, 'gi'),
  new RegExp(String.raw`-cli\b[^\n|;&]{0,500}?[ \t](-a|--pass)[ \t]+${word}`, 'g'),
  /\b(?:user|setuser)\b[^\n]{0,500}?[ \t]["']?(>)(?![>/&\s])(\S+)/gi,
];
const assignment = new RegExp(String.raw`(?:^|[\s;])([A-Za-z_]\w*)=${word}`, 'g');
const reference = /^\$(?:\((\w+)\)|\{(\w+)(?::?[-=]([^}]*))?\}|(\w+))$/;
/** Not `ALLOW_EMPTY_PASSWORD`, `REDIS_PASSWORD_FILE` or the shell's `PWD`. */
const passwordName = new RegExp(
  `(?<!(empty|use|no|by)[-_]?)(${surePasswordWord}|auth)(?<!^(old)?pwd)$`,
  'i',
);
const isSwitch = /^(yes|no|true|false|on|off|enabled|disabled|required|optional)$/i;

/** The literal passwords in the workloads' commands, probes, variables and ConfigMaps. */
export function spelledPasswords(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[] = objects,
): SpelledPassword[] {
  return workloads.flatMap((workload) => containersOf(objects, workload).flatMap(passwordsOf));
}

function passwordsOf(container: Container): SpelledPassword[] {
  const { spec, files, origin } = container;
  const own = `${objectName(origin.object)}, container ${container.name}`;
  const lists = [
    [...asList(spec.command), ...asList(spec.args)],
    ...[spec.startupProbe, spec.readinessProbe, spec.livenessProbe].map((probe) =>
      asList(asMap(asMap(probe).exec).command),
    ),
  ].map((list) => list.map(String));
  const mounted = [...files.values()]
    .filter((file) => file.origin.object.kind === 'ConfigMap')
    .map(({ key, text, origin: { object } }) => ({
      after: key,
      value: text,
      place: `${objectName(object)}, key ${key}`,
    }));
  const environment = spelledVariables(container);
  const texts = [
    ...lists.flat().map((value) => ({ value, place: own })),
    ...mounted,
    ...environment,
  ].map(({ value, place }) => ({ text: withoutComments(value), place }));
  const matches = (pattern: RegExp): SpelledPassword[] =>
    texts.flatMap(({ text, place }) =>
      [...text.matchAll(pattern)].map(({ 0: whole, 1: after = '', 2: found = '', index }) => {
        const line = text.slice(
          text.lastIndexOf('\n', index) + 1,
          index + whole.length - found.length,
        );
        return { after, value: unquoted(found, line), place };
      }),
    );
  const variables = [...environment, ...matches(assignment)];
  const byName = Map.groupBy(variables, ({ after, variable = after }: Variable) => variable);
  const resolved = (found: SpelledPassword, depth = 0): SpelledPassword[] => {
    const [, first, second, fallback, third] = reference.exec(found.value) ?? [];
    const name = first ?? second ?? third;
    if (name === undefined) return [found];
    const given = depth < 2 ? (byName.get(name) ?? []).slice(0, 8) : [];
    return [
      ...given.flatMap((one) => resolved(one, depth + 1)),
      ...(fallback ? [{ ...found, after: name, value: fallback }] : []),
    ];
  };
  const named = [
    ...variables,
    ...mounted.map((file) => ({ ...file, value: file.value.trimEnd() })),
  ];
  return [
    ...lists.flatMap(optionValues).map((found) => ({ ...found, place: own })),
    ...inText.flatMap(matches),
    ...named.filter(
      ({ after, variable = after, value }: Variable) =>
        passwordName.test(variable) && !isSwitch.test(value),
    ),
  ]
    .flatMap((found) =>
      resolved(found).map((one) => ({
        ...one,
        isRequired: /^(--)?requirepass$/i.test(found.after),
      })),
    )
    .filter(({ value }) => /^[^\n]{1,512}$/.test(value) && !/\$[({]|^`|^%s$/.test(value));
}

/** The variables with a value in the pod's spec or in a ConfigMap. */
function spelledVariables(container: Container): Variable[] {
  return [...container.variables.values()].flatMap(({ name, from, origin }) => {
    const value = plainValueOf(container, name);
    const where = from ? `key ${from.key}` : `variable ${name}`;
    const place = `${objectName(origin.object)}, ${where}`;
    return value === undefined ? [] : { after: from?.key ?? name, variable: name, value, place };
  });
}

/** In a list of arguments the entry after the option is the password, whatever it contains. */
function optionValues(list: readonly string[]): Omit<SpelledPassword, 'place'>[] {
  const isClient = /-cli$/.test(list[0] ?? '');
  return list.flatMap((value, index) => {
    const after = list[index - 1] ?? '';
    if (value.startsWith('>') && list.includes('--user'))
      return { after: '>', value: value.slice(1) };
    if (list[index - 2] === 'auth-pass') return { after: 'auth-pass', value };
    const isPassword =
      new RegExp(`^--(${directive})$`).test(after) ||
      (isClient && ['-a', '--pass'].includes(after));
    return isPassword && !value.startsWith('--') ? { after, value } : [];
  });
}

/** A word without its quotes, or without the end of the string or command that `line` began. */
function unquoted(found: string, line: string): string {
  const inner = found.replace(/^\\"(.*)\\"["']?$/, '"$1"');
  if (/^'.*'$/.test(inner)) return inner.slice(1, -1);
  if (/^".*"$/.test(inner)) return inner.slice(1, -1).replaceAll(/\\(["\\$])/g, '$1');
  const open = ['"', "'"].find((mark) => line.split(mark).length % 2 === 0);
  if (open !== undefined) return inner.split(open)[0]?.split('\\n')[0] ?? '';
  // In a line of a configuration file a semicolon is part of the word.
  return /^\s*(\w[\w-]*\s+)+$/.test(line) ? inner : inner.replace(/;.*/, '');
}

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
