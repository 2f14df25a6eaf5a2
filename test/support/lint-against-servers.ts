/** Holds each setting that lint is sure of against what the servers of a run reported. */
import { parseArguments } from '../../src/cli/arguments.ts';
import { readSource } from '../../src/lint/lint.ts';
import { type Subject, subjectsOf } from '../../src/lint/subject.ts';
import { secretValues } from '../../src/model/event/settings.ts';
import type { RunEvent } from '../../src/model/event.ts';
import { dataFolderOf } from '../../src/source/server/server.ts';

/** The defaults on which rules rely. */
const defaults: Readonly<Record<string, string>> = {
  appendonly: 'no',
  appendfsync: 'everysec',
  'cluster-enabled': 'no',
  'cluster-node-timeout': '15000',
  'cluster-require-full-coverage': 'yes',
  maxmemory: '0',
  'maxmemory-policy': 'noeviction',
  'min-replicas-to-write': '0',
  port: '6379',
  requirepass: '',
  'sentinel down-after-milliseconds': '30000',
};
/** A failover changes the first, and a server reports the others in a form of its own. */
const incomparable = [
  'replicaof',
  'client-output-buffer-limit',
  'notify-keyspace-events',
  'oom-score-adj-values',
];

function inBytes(text: string): string {
  return text
    .toLowerCase()
    .replace(/^(\d+)([kmg])(b?)$/, (_, digits, unit, isBinary) =>
      String(digits * (isBinary ? 1024 : 1000) ** ('kmg'.indexOf(unit) + 1)),
    );
}

/** Undefined where lint is not sure. */
function expected(server: Subject, reported: string): string | undefined {
  const [first, second, master] = reported.split(' ');
  const name = second ? `${first} ${second}` : reported;
  if (name === 'dir') return dataFolderOf(server) ?? undefined;
  const setting = server.setting(name === 'sentinel quorum' ? 'sentinel monitor' : name);
  if (setting.state === 'default') return defaults[name];
  if (setting.state === 'hidden' || incomparable.includes(name)) return undefined;
  const { words } = setting;
  if (name === 'sentinel monitor') return words[0] ?? undefined;
  if (master) return words[0] === master ? (words.at(-1) ?? undefined) : undefined;
  return words.includes(null) ? undefined : words.join(' ');
}

/** @param flags those that name the run's source */
export async function lintAgainstServers(flags: readonly string[], events: readonly RunEvent[]) {
  const invocation = parseArguments(['run', ...flags]);
  if (invocation.command !== 'run') throw new Error('these are no flags of a run');
  const { read } = await readSource(null, invocation.flags, AbortSignal.timeout(120_000), 'kind');
  const subjects = subjectsOf(read.objects);
  const reports = events.flatMap((one) =>
    one.kind === 'server-settings' && one.stage === 'installed' ? one.servers : [],
  );
  const compared = reports.flatMap(({ pod, workload, role, settings }) => {
    const server = subjects.find(
      (one) =>
        one.workload.metadata.name === workload &&
        (one.kind === 'sentinel') === (role === 'sentinel'),
    );
    return Object.entries(settings).flatMap(([name, value]) => {
      const sure = server && expected(server, name);
      if (
        sure === undefined ||
        (sure !== '' && Object.values<string>(secretValues).includes(value))
      )
        return [];
      // Lines of save add up, and lint gives the last one.
      const agrees =
        name === 'save' && sure !== '' ? value.endsWith(sure) : inBytes(sure) === inBytes(value);
      return { agrees, text: `${pod} reports ${name} "${value}", and lint read "${sure}"` };
    });
  });
  return {
    count: compared.length,
    contradictions: compared.flatMap(({ agrees, text }) => (agrees ? [] : text)),
  };
}
