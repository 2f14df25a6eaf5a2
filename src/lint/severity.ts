/** The severities that depend on the set-up. Where the manifests do not decide, it is a warning. */

import { graceSecondsOf } from '../model/kube/workload.ts';
import { expectsElection } from '../model/redundancy.ts';
import {
  crlfFiles,
  ephemeralFolder,
  rulesThatWrite,
  unexpandedDirectives,
  unnamedPods,
} from '../source/server/mistakes.ts';
import { settingValue } from '../source/server/server.ts';
import { traceHandler } from '../source/server/trace.ts';
import type { Severity } from './result.ts';
import { mayBeReplica, redundancyOf, type Subject } from './subject.ts';

export interface ConditionalSeverity {
  /** Completes "An error when". */
  readonly errorWhen: string;
  isError(server: Subject, previous?: Subject): boolean;
}

export function severityFor(
  severity: Severity | ConditionalSeverity,
  server: Subject,
  previous?: Subject,
): Severity {
  if (typeof severity === 'string') return severity;
  return severity.isError(server, previous) ? 'error' : 'warning';
}

export function severityText(severity: Severity | Pick<ConditionalSeverity, 'errorWhen'>): string {
  return typeof severity === 'string'
    ? severity
    : `error when ${severity.errorWhen}; otherwise warning`;
}

/** The directives for which a literal `$NAME` cannot work, as it can for a password or a file's name. */
const needsRealValue =
  /^(cluster-announce-(ip|hostname|.*port)|(tls-)?port|bind|maxmemory|dir|sentinel monitor)$/;

export const whenValueIsUnusable: ConditionalSeverity = {
  errorWhen: 'the directive needs an address, a number or a folder',
  isError: (server) => needsRealValue.test(unexpandedDirectives(server)[0]?.name ?? ''),
};

/** A replica may take over before the master is back, and a cache may lose its keys. */
export const whenOnlyCopy: ConditionalSeverity = {
  errorWhen: 'nothing can replace the server, and it evicts no keys',
  isError: (server) =>
    !mayBeReplica(server) &&
    expectsElection(redundancyOf(server)) === false &&
    settingValue(server, 'maxmemory-policy') === 'noeviction',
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

/** The default outage budget has less slack than this with Sentinel, but may have more in a cluster. */
export const whenPauseIsLong: ConditionalSeverity = {
  errorWhen: `Sentinels watch the server, and writes stop for ${longPauseSeconds} s or more`,
  isError({ container, sentinels }) {
    const { steps = [], text = '' } = traceHandler(container, 'lifecycle', 'preStop') ?? {};
    const sleeps = steps.filter(({ program }) => program === 'sleep');
    const pause = /\bclient\W+pause\W+(\d*)/i.exec(text);
    const seconds = Math.min(
      Math.max(0, ...sleeps.map(({ words }) => Number(words[1]))),
      pause ? Number(pause[1]) / 1000 : Number.POSITIVE_INFINITY,
      graceSecondsOf(container.pod),
    );
    return sentinels.length > 0 && seconds >= longPauseSeconds;
  },
};

/** A hook that fails stops nothing, and a probe's script may still end with 0. */
export const whenScriptStartsContainer: ConditionalSeverity = {
  errorWhen: "the script is in a container's command",
  isError: ({ containers }) =>
    containers.some((one) => {
      const spec = { command: one.spec.command, args: one.spec.args };
      return crlfFiles({ ...one, spec }).length > 0;
    }),
};
