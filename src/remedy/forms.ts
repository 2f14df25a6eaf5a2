/** The forms that a snippet takes in a given set-up. Its first line says where it goes. */

import { defaultSaveLines, type ServerFacts } from '../model/server-facts.ts';
import { type Snippet, shell, yaml } from '../model/verdict/fix.ts';
import { type Variable, variableMark } from './goal.ts';
import type { OwnSetup, PlacedSnippet } from './remedy.ts';

export function into(
  { kind, workload }: ServerFacts,
  part: 'config' | 'script' | 'command' | 'workload',
  snippet: Snippet,
): PlacedSnippet {
  const whose = kind === 'data' ? 'server' : 'sentinel';
  const at = [`${whose}-${part}`, `${whose}-workload`] as const;
  return { ...snippet, destination: { workload: workload.name, at } };
}

export const inContainer = (...lines: readonly string[]) => yaml('# in the container', ...lines);
export const inPodSpec = (...lines: readonly string[]) => yaml("# in the pod's spec", ...lines);
export const inSpecOf = (kind: string, ...lines: readonly string[]) =>
  yaml(`# in the ${kind}'s spec`, ...lines);

export function inNamedContainer(name: string, ...lines: readonly string[]): Snippet {
  return yaml(`# in the container ${name}`, ...lines);
}

export const addToExisting = '# add to the existing one';
const replaceExisting = '# in place of the existing one';

/** The key of a list or a map that gets more entries; `path` is as in `fields`. */
export function extended({ fields }: ServerFacts, path: string): string {
  return `${path.split('.').at(-1)}:${fields.includes(path) ? ` ${addToExisting}` : ''}`;
}

/** The key of a field that is written as a whole. */
export function replaced({ fields }: ServerFacts, path: string): string {
  return `${path.split('.').at(-1)}:${fields.includes(path) ? ` ${replaceExisting}` : ''}`;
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

const envEntry = ({ name, fieldPath }: Variable) =>
  `{ name: ${name}, valueFrom: { fieldRef: { fieldPath: ${fieldPath} } } }`;

const newPodIp: Variable = { name: 'POD_IP', fieldPath: 'status.podIP' };
export const podIpEntry = envEntry(newPodIp);

export function podIp({ podIpVariable }: ServerFacts): Variable {
  return podIpVariable === null ? newPodIp : { name: podIpVariable, fieldPath: null };
}

export function envLines(server: ServerFacts, variable: Variable | undefined): readonly string[] {
  return variable?.fieldPath
    ? [extended(server, 'container.env'), `  - ${envEntry(variable)}`]
    : [];
}

export function envComment(variable: Variable | undefined): readonly string[] {
  return variable?.fieldPath ? [`# add to the container's env: ${envEntry(variable)}`] : [];
}

export function shellWord(text: string, variable: Variable | undefined): string {
  if (text.includes(variableMark)) return `"${text.replace(variableMark, `$${variable?.name}`)}"`;
  return [...'*&~<>'].some((special) => text.includes(special)) ? `'${text}'` : text;
}

/**
 * Further flags of the server, which override its file and its earlier flags. Each is a directive's
 * words, or a comment.
 */
export function asFlags(
  server: ServerFacts,
  wanted: readonly string[],
  variable?: Variable,
): PlacedSnippet | null {
  const saves = [
    '# before Redis 6.2, any argument ends the default snapshots',
    ...defaultSaveLines,
  ];
  const lines = [...wanted, ...(server.needsSaveFlags ? saves : [])];
  const { start } = server;
  if (start === null) return null;
  const wordsOf = (line: string) => `--${line}`.split(' ');
  if (start.form === 'arguments' || start.passesArguments) {
    const entry = (word: string) =>
      word.startsWith('--') ? word : quoted(word.replace(variableMark, `$(${variable?.name})`));
    const entries = lines.flatMap((line) =>
      line.startsWith('#') ? `  ${line}` : wordsOf(line).map((word) => `  - ${entry(word)}`),
    );
    const args = [extended(server, 'container.args'), ...entries];
    const snippet = inNamedContainer(server.container, ...envLines(server, variable), ...args);
    return into(server, 'command', snippet);
  }
  const snippet = shell(
    `# in ${start.script}, at the end of the command that starts the server`,
    ...envComment(variable),
    ...lines.filter((line) => line.startsWith('#')),
    lines
      .flatMap((line) => (line.startsWith('#') ? [] : wordsOf(line)))
      .map((word) => shellWord(word, variable))
      .join(' '),
  );
  return into(server, 'script', snippet);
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

/** A snippet that is pasted without the answer can do the harm for which it is not patched. */
export function questionNote(question: string | null | undefined): readonly string[] {
  return question ? [`# answer this first: ${question}`] : [];
}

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
