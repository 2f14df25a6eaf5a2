/** The severities that depend on the set-up. Where the manifests do not decide, it is a warning. */
import {
  ephemeralFolder,
  rulesThatWrite,
  unexpandedDirectives,
  unnamedPods,
} from '../kube/server/mistakes.ts';
import { settingValue } from '../kube/server/server.ts';
import { traceHandler } from '../kube/server/trace.ts';
import type { Severity } from './result.ts';
import { isReplicated, type Subject } from './subject.ts';

export interface ConditionalSeverity {
  /** Completes "An error when". */
  readonly errorWhen: string;
  isError(server: Subject): boolean;
}

export function severityFor(severity: Severity | ConditionalSeverity, server: Subject): Severity {
  if (typeof severity === 'string') return severity;
  return severity.isError(server) ? 'error' : 'warning';
}

/** Any text will do as a password or as the name of a file. */
const needsRealValue =
  /^(cluster-announce-(ip|.*port)|(tls-)?port|bind|maxmemory|dir|sentinel monitor)$/;

export const whenValueIsUnusable: ConditionalSeverity = {
  errorWhen: 'the directive needs an address, a number or a folder',
  isError: (server) => needsRealValue.test(unexpandedDirectives(server)[0]?.name ?? ''),
};

/** A replica may take over before the master is back, and a cache may lose its keys. */
export const whenOnlyCopy: ConditionalSeverity = {
  errorWhen: 'the server has no replica and evicts no keys',
  isError: (server) =>
    !isReplicated(server) &&
    settingValue(server, 'maxmemory-policy', 'noeviction') === 'noeviction',
};

/** A default run deletes the master's pod, and with it a Sentinel that runs there. */
function sharesPodWithServer({ watched, workload }: Subject): boolean {
  return watched.some((server) => server.workload === workload);
}

export const whenBesideServer: ConditionalSeverity = {
  errorWhen: "the Sentinels run in the servers' pods",
  isError: sharesPodWithServer,
};

const restartMs = 15_000;

export const whenMasterReturnsEmpty: ConditionalSeverity = {
  errorWhen: `the data ends with the pod, and down-after-milliseconds is ${restartMs} or more`,
  isError: (server) =>
    ephemeralFolder(server) !== null &&
    server.sentinels.every((sentinel) => {
      const setting = sentinel.setting('sentinel down-after-milliseconds');
      if (setting.state !== 'set') return setting.state === 'default';
      return Number(setting.words[1]) >= restartMs;
    }),
};

export const whenNoReplicaIsNamed: ConditionalSeverity = {
  errorWhen: 'the Role names only the first pod',
  isError(server) {
    const { namespace, container, replicas, sentinels } = server;
    const roles = namespace.rolesOf(String(container.pod.serviceAccountName ?? 'default')) ?? [];
    const unnamed = unnamedPods(server, rulesThatWrite(roles, 'pods'));
    return sentinels.length > 0 && unnamed.length === Number(replicas) - 1;
  },
};

export const whenQuorumIsLost: ConditionalSeverity = {
  errorWhen: "the Sentinels run in the servers' pods, or are fewer than the quorum",
  isError(server) {
    const monitor = server.setting('sentinel monitor');
    const [master = null, , , quorum] = monitor.state === 'set' ? monitor.words : [];
    const pods = server.namespace.sentinelPods(master) ?? Number.NaN;
    return sharesPodWithServer(server) || Number(quorum) > pods;
  },
};

const longPauseSeconds = 10;

export const whenPauseIsLong: ConditionalSeverity = {
  errorWhen: `the hook sleeps for ${longPauseSeconds} s or more`,
  isError: ({ container }) =>
    (traceHandler(container, 'lifecycle', 'preStop')?.steps ?? []).some(
      ({ program, words }) => program === 'sleep' && Number(words[1]) >= longPauseSeconds,
    ),
};
