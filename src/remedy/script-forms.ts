/** The forms that commands take in a server's start. */
import type { ServerFacts } from '../model/server-facts.ts';
import { shell } from '../model/verdict/fix.ts';
import { envComment, envLines, inNamedContainer, into, quoted, replaced } from './forms.ts';
import type { Variable } from './goal.ts';
import type { PlacedSnippet } from './remedy.ts';

/** A shell in place of the container's command, which gets that command and `args` as "$@". */
function wrapped(server: ServerFacts, lines: readonly string[], variable?: Variable) {
  const { start } = server;
  if (start?.form !== 'arguments' || start.command === null) return null;
  const snippet = inNamedContainer(
    server.container,
    ...envLines(server, variable),
    replaced(server, 'container.command'),
    '  - sh',
    '  - -c',
    '  - |',
    ...[...lines, 'exec "$@"'].map((line) => `    ${line}`),
    '  - sh',
    ...start.command.map((word) => `  - ${quoted(word)}`),
  );
  return into(server, 'command', snippet);
}

/** Commands that run before the server starts. */
export function beforeStart(
  server: ServerFacts,
  lines: readonly string[],
  variable?: Variable,
): PlacedSnippet | null {
  const { start } = server;
  if (start?.form !== 'script') return wrapped(server, lines, variable);
  const where = `# in ${start.script}, before the command that starts the server`;
  return into(server, 'script', shell(where, ...envComment(variable), ...lines));
}

/** Commands that have the server's own command in "$@", and may add to it. */
export function aroundStart(server: ServerFacts, lines: readonly string[]): PlacedSnippet | null {
  const { start } = server;
  if (start?.form !== 'script') return wrapped(server, lines);
  if (start.line === null) return null;
  const where = `# in ${start.script}, in place of the command that starts the server`;
  return into(server, 'script', shell(where, `set -- ${start.line}`, ...lines, 'exec "$@"'));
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
