/** Words and commands that remedies and examples share. */

import type { ServerFacts } from '../model/server-facts.ts';
import { type Snippet, yaml } from '../model/verdict/fix.ts';
import type { Variable } from './goal.ts';
import type { OwnSetup } from './remedy.ts';

export const inContainer = (...lines: readonly string[]) => yaml('# in the container', ...lines);
export const inPodSpec = (...lines: readonly string[]) => yaml("# in the pod's spec", ...lines);
export const inSpecOf = (kind: string, ...lines: readonly string[]) =>
  yaml(`# in the ${kind}'s spec`, ...lines);

export function inNamedContainer(name: string, ...lines: readonly string[]): Snippet {
  return yaml(`# in the container ${name}`, ...lines);
}

export function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

export function labelMap({ labels }: ServerFacts): string {
  // YAML takes a bare `1`, `1e3` or `yes` for something else than text.
  const reserved = ['', 'y', 'n', 'yes', 'no', 'on', 'off', 'true', 'false', 'null'];
  const text = (word: string) =>
    reserved.includes(word.toLowerCase()) || '0123456789'.includes(word.charAt(0))
      ? quoted(word)
      : word;
  const pairs = Object.entries(labels).map(([key, value]) => `${text(key)}: ${text(value)}`);
  return `{ ${pairs.join(', ')} }`;
}

export function podIp({ podIpVariable }: ServerFacts): Variable {
  return podIpVariable === null
    ? { name: 'POD_IP', fieldPath: 'status.podIP' }
    : { name: podIpVariable, fieldPath: null };
}

/** What a shell in the server's container expands to its password. */
export function passwordInShell({ password }: ServerFacts): string | null {
  if (password?.variable) return `$${password.variable}`;
  return password?.fileVariable ? `$(cat "$${password.fileVariable}")` : null;
}

/** The client for `target`, as the container of `server` runs it. */
export function cliFor(server: ServerFacts, target: ServerFacts = server, prefix = ''): string {
  const password = target.password && passwordInShell(server);
  const login = password && password !== '$REDISCLI_AUTH' ? `REDISCLI_AUTH="${password}" ` : '';
  // The certificates are those of the container that the client runs in.
  const cli = target.cli.includes('--tls') ? server.cli : server.cli.split(' ')[0];
  // A later -h overrides this one.
  const host =
    target === server && server.needsHost ? ` -h "$${server.podIpVariable ?? 'HOSTNAME'}"` : '';
  return `${login}${prefix}${cli}${host}${target.port === 6379 ? '' : ` -p ${target.port}`}`;
}

/** For a client that cannot log in as it is. */
export function loginNote(server: ServerFacts, target: ServerFacts = server): readonly string[] {
  return target.password && passwordInShell(server) === null
    ? ["# set REDISCLI_AUTH in the container's env to the password"]
    : [];
}

export const whichLogin =
  'Which Secret has the password? redis-cli needs it in REDISCLI_AUTH, and no variable of the container shows it';

export function podsOf({ servers }: OwnSetup, kind: ServerFacts['kind']): number {
  const own = servers.filter((one) => one.kind === kind);
  return own.reduce((sum, { replicas }) => sum + (replicas ?? Number.NaN), 0);
}

export function sentinelOf({ server, servers }: OwnSetup): ServerFacts | undefined {
  return [server, ...servers].find(({ kind }) => kind === 'sentinel');
}

export function dataServerOf({ server, servers }: OwnSetup): ServerFacts | undefined {
  return [server, ...servers].find(({ kind }) => kind === 'data');
}
