import { objectError } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { referencesOf } from '../../kube/resolved/references.ts';
import { defaultWord, directiveValue } from '../../model/directives.ts';
import type { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import {
  type BlankKey,
  blankKeysIn,
  failsIfBlank,
  filledPasswordKey,
  withBlank,
} from '../login/blank-keys.ts';
import { mountedCa, type OpenQuestions } from '../login/credentials.ts';
import { secretReferences } from '../login/secret-references.ts';
import { type Line, likelyLines, linesIn, spelledOut } from '../server/likely.ts';
import { type Server, serverIn } from '../server/server.ts';
import { commandOf } from '../server/texts.ts';
import { fileAt } from '../server/trace.ts';
import { dataServerOf } from './declared-servers.ts';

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
    const model = dataServerOf(objects, server);
    if (model === null) continue;
    const last = (name: string) => likelyLines(model, name).at(-1);
    const tls = last('tls-port');
    const tlsOnly =
      /^[1-9]\d*$/.test(firstWord(tls)) && firstWord(last('port')) === '0' ? tls : null;
    if (tlsOnly && ca === null && !open?.ca) {
      throw refusal(
        tlsOnly,
        `the Redis servers only accept TLS (port 0, tls-port ${firstWord(tlsOnly)}); pass their CA certificate with ${tlsFlag(objects, server)}`,
      );
    }
    const word = (last('tls-auth-clients')?.words ?? [defaultWord('tls-auth-clients')])[0];
    if (tlsOnly && directiveValue('tls-auth-clients', word) === 'yes' && tlsClient === null) {
      throw refusal(
        last('tls-auth-clients') ?? tlsOnly,
        `the Redis servers ask for a client certificate (tls-auth-clients, by default yes), and the run has none; pass it with ${ca === null ? '--tls and ' : ''}--tls-client secret:NAME or --tls-client file:CERTIFICATE,KEY`,
      );
    }
    if (model.login().by === 'none') continue;
    const defaultUser = userLines(model).filter(({ words }) => words[0] === 'default');
    const off = defaultUser.find(({ words }) => words.includes('off'));
    if (off && authUser === null && !open?.user) {
      throw refusal(
        off,
        'the ACL disables the default user; pass a user with --auth-user NAME, and its password with --auth env:VARIABLE or --auth secret:NAME/KEY',
      );
    }
    const password = passwordLine(model, defaultUser);
    if (password && auth === null && !open?.password) {
      const blanks = blankKeysIn(objects);
      const fatal = blanks.find((one) => failsIfBlank(model.container, one));
      if (fatal) throw refusal(password, blankText(fatal));
      const containers = model.containers.map((one) => blanks.reduce(withBlank, one));
      const blanked = serverIn(server, containers, { name: model.container.name, kind: 'data' });
      if (blanked && !passwordLine(blanked, defaultUser)) continue;
      throw refusal(
        password,
        `the Redis servers ask for a password (${password.name}); pass it with ${authFlag(server)}`,
      );
    }
  }
}

function userLines(server: Server): Line[] {
  const acl = fileAt(server.container, firstWord(likelyLines(server, 'aclfile').at(-1)));
  return [...likelyLines(server, 'user'), ...(acl ? linesIn(acl, 'user') : [])];
}

/** The rules of each ACL user of a workload's server; empty if the files may not show them all. */
export function declaredAcl(
  objects: readonly KubeObject[],
  workload: KubeObject,
): ReadonlyMap<string, readonly string[]> {
  const server = dataServerOf(objects, workload);
  const isShown = ['user', 'aclfile'].every((name) => server?.setting(name).state !== 'hidden');
  const lines = server && isShown ? userLines(server).map(({ words }) => words) : [];
  const known = lines.filter((words): words is string[] => !words.includes(null));
  return new Map(
    known.length < lines.length ? [] : known.map(([name = '', ...rules]) => [name, rules]),
  );
}

function blankText({ secret, key }: BlankKey): string {
  const filled = filledPasswordKey(secret);
  const other =
    filled === undefined
      ? 'let --only-redis give it a stand-in on embedded or kind'
      : `have them read its key ${filled}`;
  return `the Redis servers do not start, because key ${key} of Secret ${secret.metadata.name} is blank; fill it in, or ${other}`;
}

function firstWord(line: Line | undefined): string {
  return line?.words[0] ?? '';
}

/** The `requirepass` or `user default` line that gives the server a password. */
function passwordLine(server: Server, defaultUser: readonly Line[]): Line | undefined {
  // A script or a template may leave a variable empty; one in a plain command counts.
  const isArgument =
    commandOf(server.container).includes('--requirepass') &&
    !server.start.steps.some(
      (step) => step.isConditional && step.origin.object === server.workload,
    );
  const line = likelyLines(server, 'requirepass').findLast(
    ({ words }) => isArgument || words[0] !== null,
  );
  const placed = line?.words[0] === null ? { ...line, origin: spelledOut(line, server) } : line;
  return [placed ?? [], defaultUser]
    .flat()
    .filter(({ words }) => !words.join().includes('${'))
    .find(({ name, words }) =>
      name === 'user'
        ? words.some((word) => /^[>#]/.test(word ?? '')) && !words.includes('nopass')
        : words.length > 0 && words[0] !== '',
    );
}

function refusal({ origin: { object, path } }: Line, message: string): UsageError {
  const isFile = ['ConfigMap', 'Secret'].includes(object.kind);
  return objectError(object, path, isFile ? `${path.at(-1)}: ${message}` : message);
}

/**
 * The `--auth secret:NAME/KEY` to suggest, where the server's own environment takes the password
 * from a Secret.
 */
export function authFlag(server: KubeObject): string {
  for (const reference of containersIn(server).flatMap(referencesOf)) {
    if (reference.kind !== 'Secret' || reference.via !== 'key') continue;
    if (/pass|auth|secret/i.test(reference.variable))
      return `--auth secret:${reference.name}/${reference.key}`;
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
