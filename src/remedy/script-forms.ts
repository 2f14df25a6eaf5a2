/** The forms that commands take in a server's start. */
import { defaultSaveLines, type ServerFacts } from '../model/server-facts.ts';
import { shell } from '../model/verdict/fix.ts';
import { inNamedContainer, into, quoted, replaced } from './forms.ts';
import type { Correction, PlacedSnippet } from './remedy.ts';
import type { StartChange } from './script-goal.ts';

/** They follow a command that starts the server in the background. */
export const passSignalLines = [
  'server_pid=$!',
  `trap 'kill "$server_pid"; wait "$server_pid"; exit' TERM`,
];

function withFlags(
  command: string,
  { flags, addsArguments }: StartChange,
  needsSaves: boolean,
): string {
  const saves = needsSaves && (flags || addsArguments) ? defaultSaveLines : [];
  return [command, ...saves.map((line) => `--${line}`), ...(flags ? [flags] : [])].join(' ');
}

/** The script of a shell that gets the container's command and `args` as "$@". */
export function wrapperScript(change: StartChange, needsSaves: boolean): readonly string[] {
  return [...change.lines, withFlags('exec "$@"', change, needsSaves)];
}

/**
 * A script's command for the server, and the lines before it. Its flags stay in the command, where
 * lint reads them. Null for a command that cannot take the change.
 */
export function scriptedStart(
  old: string,
  change: StartChange,
  oldPath: string | null,
  needsSaves: boolean,
): { readonly lines: readonly string[]; readonly command: string } | null {
  const { lines, configPath, addsArguments } = change;
  const moved = configPath && oldPath ? old.replace(oldPath, configPath) : old;
  const command = withFlags(moved, change, needsSaves);
  if (!addsArguments || old.includes('"$@"')) return { lines, command };
  if (/\$\{?[\d@*]/.test(old)) return null;
  return { lines: ['set --', ...lines], command: `${command} "$@"` };
}

function snippetOf(
  server: ServerFacts,
  change: StartChange,
  notes: readonly string[],
): PlacedSnippet | null {
  const { start, configPath: oldPath, needsSaveFlags = false } = server;
  const { lines, flags, addsArguments, configPath } = change;
  if (start === null) return null;
  const moveNote = (command: string | readonly string[]) =>
    configPath && !command.includes(configPath)
      ? [`# give the server ${configPath} in place of ${oldPath}`]
      : [];
  if (start.form === 'arguments') {
    const command = start.command?.map((word) => (word === oldPath && configPath) || word);
    if (!command) return null;
    const snippet = inNamedContainer(
      server.container,
      ...notes,
      ...moveNote(command),
      replaced(server, 'container.command'),
      '  - sh',
      '  - -c',
      '  - |',
      ...wrapperScript(change, needsSaveFlags).map((line) => `    ${line}`),
      '  - sh',
      ...command.map((word) => `  - ${quoted(word)}`),
    );
    return into(server, 'command', snippet);
  }
  const inScript = (where: string, ...body: readonly string[]) =>
    into(
      server,
      'script',
      shell(`# in ${start.script}, ${where} the command that starts the server`, ...notes, ...body),
    );
  if (!flags && !addsArguments && !configPath) return inScript('before', ...lines);
  const own = `exec ${start.line ?? 'COMMAND'}`;
  const changed = scriptedStart(own, change, oldPath, needsSaveFlags);
  return (
    changed &&
    inScript(
      'in place of',
      ...(start.line === null ? ['# COMMAND stands for that command'] : []),
      ...moveNote(changed.command),
      ...changed.lines,
      changed.command,
    )
  );
}

/** Commands that run before the server starts. */
export function beforeStart(server: ServerFacts, lines: readonly string[]): PlacedSnippet | null {
  return snippetOf(server, { lines }, []);
}

/** The goal and the snippet of a change. `notes` are comments for the snippet alone. */
export function atStart(
  server: ServerFacts,
  change: StartChange,
  notes: readonly string[] = [],
): Correction | null {
  const snippet = snippetOf(server, change, notes);
  return snippet && { snippet, goals: [{ kind: 'script', server, ...change }] };
}

/** The pod of `server` that a Sentinel's file names as the master, and the rest of that host name. */
export function monitoredPod(
  { script }: ServerFacts,
  { workload, podDomain }: ServerFacts,
): { readonly pod: string; readonly domain: string } | null {
  const [pod = '', ...domain] = script?.monitor?.[1]?.split('.') ?? [];
  const isOwn = /^(.+)-\d+$/.exec(pod)?.[1] === workload.name;
  return isOwn && podDomain && domain[0] === podDomain.name
    ? { pod, domain: domain.join('.') }
    : null;
}

/** The host names of a StatefulSet's pods as words of a shell; null for other workloads. */
export function podHosts({ workload, podDomain, replicas }: ServerFacts): string | null {
  if (podDomain === null || !replicas) return null;
  const host = (ordinal: number | string) => `${workload.name}-${ordinal}.${podDomain.name}`;
  return replicas <= 3
    ? Array.from({ length: replicas }, (_, ordinal) => host(ordinal)).join(' ')
    : `$(seq 0 ${replicas - 1} | sed 's/.*/${host('&')}/')`;
}

export function headlessNote({ podDomain }: ServerFacts): readonly string[] {
  return podDomain && !podDomain.isHeadless
    ? [`# the pods have these names only if the Service ${podDomain.name} has clusterIP: None`]
    : [];
}
