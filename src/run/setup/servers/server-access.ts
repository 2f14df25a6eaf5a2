import { objectError } from '../../../kube/manifest-source.ts';
import type { UsageError } from '../../../model/errors.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import type { SetupPlan } from '../../../model/plan.ts';
import {
  containersOf,
  isScript,
  isSentinelConfig,
  mountedConfigTexts,
} from '../../find/config-texts.ts';
import type { OpenQuestions } from '../harness/credentials.ts';
import { secretReferences } from '../login/secret-references.ts';
import { mountedCa } from './mounted-tls.ts';

/** A directive of redis.conf or an argument of the server, with its place in the manifests. */
interface Directive {
  readonly name: string;
  readonly value: string;
  readonly object: KubeObject;
  /** The file's key in its ConfigMap or Secret; null for the server's arguments. */
  readonly file: string | null;
}

const fileDirective =
  /^[ \t]*(port|tls-port|tls-auth-clients|requirepass|user)[ \t]+(.*?)[ \t]*$/gim;
/** An `include` with a password after it, which overrides what that file says. */
const overriddenInclude = /^[ \t]*include[ \t].*(?=[\s\S]*^[ \t]*requirepass)/gm;
const argument = /--(port|tls-port|tls-auth-clients|requirepass)[ =]+("[^"]*"|'[^']*'|\S+)/gi;

/**
 * Refuses servers that we could not talk to without a flag that is missing, where the manifests
 * show it: only a TLS port, a required client certificate, a password that the plan does not give,
 * or a disabled default user. What is `open` is left to the running servers.
 * @throws UsageError with file, line and column, naming the flag
 */
export function requireAccess(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
  {
    auth,
    authUser = null,
    tls: ca = null,
    tlsClient = null,
  }: Pick<SetupPlan, 'auth' | 'authUser' | 'tls' | 'tlsClient'>,
  open: OpenQuestions | null = null,
): void {
  for (const server of servers) {
    const directives = directivesOf(objects, server);
    const last = (name: string) => directives.findLast((directive) => directive.name === name);
    const tls = last('tls-port');
    const plain = last('port');
    const tlsOnly = tls && isPort(tls.value) && plain?.value === '0' ? tls : null;
    if (tlsOnly && ca === null && !open?.ca) {
      throw refusal(
        tlsOnly,
        `the Redis servers only accept TLS (port 0, tls-port ${tlsOnly.value}); pass their CA certificate with ${tlsFlag(objects, server)}`,
      );
    }
    const clientAuth = last('tls-auth-clients')?.value ?? 'yes';
    if (tlsOnly && clientAuth === 'yes' && tlsClient === null) {
      throw refusal(
        last('tls-auth-clients') ?? tlsOnly,
        `the Redis servers ask for a client certificate (tls-auth-clients, by default yes), and the run has none; pass it with ${ca === null ? '--tls and ' : ''}--tls-client secret:NAME or --tls-client file:CERTIFICATE,KEY`,
      );
    }
    const off = directives.find(
      ({ name, value }) => name === 'user' && /^default\b.*\boff\b/.test(value),
    );
    if (off && authUser === null && !open?.user) {
      throw refusal(
        off,
        'the ACL disables the default user; pass a user with --auth-user NAME, and its password with --auth env:VARIABLE or --auth secret:NAME/KEY',
      );
    }
    const password = directives.filter((one) => !isReplaced(one, directives)).find(isPassword);
    if (password && auth === null && !open?.password) {
      throw refusal(
        password,
        `the Redis servers ask for a password (${password.name}); pass it with ${authFlag(server)}`,
      );
    }
  }
}

function isPort(value: string): boolean {
  return /^\d+$/.test(value) && value !== '0';
}

/**
 * Of several `requirepass` in a file the last one wins, and the arguments override every file.
 * `user` lines add up.
 */
function isReplaced(directive: Directive, directives: readonly Directive[]): boolean {
  const { name, object, file } = directive;
  const later = directives.slice(directives.indexOf(directive) + 1);
  return (
    name === 'requirepass' &&
    later.some(
      (one) =>
        one.name === name && (one.file === null || (one.object === object && one.file === file)),
    )
  );
}

/** `requirepass` with a value, or an enabled default user with a password. */
function isPassword({ name, value, file }: Directive): boolean {
  if (file !== null && value.includes('${')) return false; // a template: a script may leave it empty
  const bare = value.replaceAll(/["']/g, '');
  if (name === 'requirepass') return bare !== '';
  return (
    name === 'user' &&
    /^default\b/.test(value) &&
    /(\s[>#])/.test(value) &&
    !/\bnopass\b/.test(value)
  );
}

function refusal({ object, file }: Directive, message: string): UsageError {
  return file === null
    ? objectError(object, [], message)
    : objectError(
        object,
        [object.kind === 'Secret' && hasString(object, file) ? 'stringData' : 'data', file],
        `${file}: ${message}`,
      );
}

function hasString(object: KubeObject, file: string): boolean {
  return asMap(object.stringData)[file] !== undefined;
}

/**
 * The `--auth secret:NAME/KEY` to suggest, where the server's own environment takes the password
 * from a Secret.
 */
export function authFlag(server: KubeObject): string {
  const words = 'pass|auth|secret';
  for (const container of containersOf(server)) {
    for (const entry of asList(container.env)) {
      const { name, valueFrom } = asMap(entry);
      const { name: secret, key } = asMap(asMap(valueFrom).secretKeyRef);
      if (secret !== undefined && new RegExp(words, 'i').test(String(name)))
        return `--auth secret:${secret}/${key}`;
    }
  }
  const [only, ...more] = secretReferences(server).flatMap(({ name, keys }) =>
    (keys ?? []).map((key) => `${name}/${key}`),
  );
  if (only !== undefined && more.every((one) => one === only)) return `--auth secret:${only}`;
  return '--auth env:VARIABLE or --auth secret:NAME/KEY';
}

/** The `--tls secret:NAME/KEY` to suggest, where the pods mount a Secret with a CA. */
function tlsFlag(objects: readonly KubeObject[], server: KubeObject): string {
  const ca = mountedCa(objects, server);
  return ca ? `--tls secret:${ca.name}/${ca.key}` : '--tls secret:NAME/KEY or --tls file:PATH';
}

function directivesOf(objects: readonly KubeObject[], server: KubeObject): readonly Directive[] {
  const texts = mountedConfigTexts(objects, server);
  const overridden = texts.flatMap(({ text }) => text.match(overriddenInclude) ?? []);
  return texts.flatMap(({ text, object, file }) => {
    if (file !== null && overridden.some((line) => line.includes(file))) return [];
    if (file !== null && isSentinelConfig.test(text)) return []; // a Sentinel beside the server has its own login
    const plain = file !== null && !isScript(text);
    return [...text.matchAll(plain ? fileDirective : argument)].flatMap(
      ([, name, value]): Directive[] => {
        if (!plain && file !== null) return []; // what a script passes on may depend on anything
        return [{ name: name?.toLowerCase() ?? '', value: value ?? '', object, file }];
      },
    );
  });
}
