/** The forms that commands take in a server's start. */
import { defaultSaveLines, type ServerFacts } from '../model/server-facts.ts';
import type { Correction } from './remedy.ts';
import type { StartChange } from './script-goal.ts';

/** These lines follow a command that starts the server in the background. */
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

/** Null where the manifests do not show a start that can take the change. */
export function atStart(server: ServerFacts, change: StartChange): Correction | null {
  const { start } = server;
  const canChange =
    start?.form === 'script'
      ? scriptedStart(start.line ?? '', change, null, false)
      : start?.command;
  return canChange ? { goals: [{ kind: 'script', server, ...change }] } : null;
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

export const whetherHeadless =
  "Can the StatefulSet's Service have clusterIP: None? Only then do its pods have host names";
