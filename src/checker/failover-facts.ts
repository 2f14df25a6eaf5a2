/** What a run shows of its failover, for the comparison of a change with its base. */

import { reportedPersistence } from '../model/directives.ts';
import type { ServerProfileEvent } from '../model/event/profile.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import { defaultFault, type FaultTarget, upgradeFault } from '../model/fault.ts';
import { firstAttemptOf } from '../model/fault-step.ts';
import type { Report } from '../model/report.ts';
import { failoverRuleIds, type SettingFinding } from '../model/setting-rules.ts';
import { type ListFacts, listFacts } from '../topology/fault-list.ts';
import { violationText } from '../topology/violation-text/violation-text.ts';
import { lacksElection } from './availability/eligible.ts';
import { outageMs } from './availability/failover-trials.ts';
import { killedExitCode, podUsedUpGrace, usedUpGrace } from './availability/graceful-stop.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from './run-index.ts';
import { recoveryOf } from './structure/convergence.ts';
import { hidesState } from './structure/judgement.ts';

/** One master that was told to stop. */
export interface Stop {
  /** Null where no replica could take over. */
  readonly isHandover: boolean | null;
  /** What ran to the end of the grace period; null if the pod had none to speak of. */
  readonly overGrace: readonly string[] | null;
  /** Null if a hook ended in a way that is not known. */
  readonly hasFailedHook: boolean | null;
  /** The old pod of an upgrade may already have the new set-up's files. */
  readonly isInUpgrade?: true;
}

export interface FailoverFacts {
  readonly stops: readonly Stop[];
  /** Of a deletion, a held one if there is any; null without a deletion. */
  readonly outageMs: number | null;
  /** Null unless a replica can take over, after a known timeout. */
  readonly timers: { readonly timeoutMs: number; readonly predictedMs: number } | null;
  /** Whether a replica takes over. If none does, clients wait until the master's pod is ready again. */
  readonly elects: boolean;
  /** The settings of each master before the first fault. */
  readonly masters: readonly ServerProfileEvent['settings'][];
  /** Whether any server is a replica. */
  readonly hasReplicas: boolean;
  /** The workloads that had replicas and no master before the first fault. */
  readonly replicaWorkloads: ReadonlySet<string>;
  /** Null if no server reported its settings. */
  readonly brokenRules: readonly SettingFinding[] | null;
  /** The rules that cannot apply, because the set-up lacks Sentinels or replicas. */
  readonly idleRules: readonly string[];
  /** Whether a master writes its data to a claim. */
  readonly keepsData: boolean;
  /** By the id of each planned fault: what stayed wrong to its end, by kind. */
  readonly symptoms: ReadonlyMap<string, ReadonlyMap<string, string>>;
  readonly hasMissedReturn: boolean;
}

/** For an upgrade's run, these are the facts of the old pods. */
export function failoverFacts(run: RunIndex, { faults }: Report): FailoverFacts {
  const stopsIn = (name: string) =>
    faults.flatMap((record) => {
      const fault = run.faults.find(({ id }) => id === record.id);
      const isDecided = record.verdict !== 'inconclusive' && fault?.landing?.landed;
      const counts = isDecided && record.name === name && record.target.role === 'master';
      return counts && !record.joint ? { fault, record } : [];
    });
  const deletions = stopsIn(defaultFault);
  // The upgrade of a single server begins with no deletion, but stops the old pod in the same way.
  const stops = (deletions.length > 0 ? deletions : stopsIn(upgradeFault)).map(
    ({ fault, record }): Stop => ({
      isHandover:
        record.name === defaultFault && run.timing.promotion ? record.handover === true : null,
      overGrace: overGrace(run, fault, record.target),
      hasFailedHook: hasFailedHook(run, fault, record.target),
      ...(record.name === upgradeFault && { isInUpgrade: true }),
    }),
  );
  const timed = deletions.findLast(({ fault }) => fault.held) ?? deletions.at(-1);
  const { promotion, silenceMs } = run.timing;
  const profiles = ofKind(run.events, 'server-profile');
  const broken = ofKind(run.events, 'setting-finding').map(({ finding }) => finding);
  const servers = ofKind(run.events, 'server-settings')[0]?.servers ?? [];
  const workloadsOf = (role: ServerSettings['role']) =>
    new Set(servers.flatMap((one) => (one.role === role ? one.workload : [])));
  const aims = faults.flatMap((record) => record.return?.aim ?? []);
  return {
    stops,
    outageMs: timed ? outageMs(run, timed.fault) : null,
    timers:
      promotion && run.timingKnown ? { timeoutMs: silenceMs, predictedMs: promotion.highMs } : null,
    elects: promotion !== null,
    masters: profiles.flatMap(({ faultId, stage, master, settings }) =>
      faultId === profiles[0]?.faultId && stage === 'before' && master ? settings : [],
    ),
    hasReplicas: profiles.some(({ master }) => !master),
    replicaWorkloads: workloadsOf('replica').difference(workloadsOf('master')),
    keepsData: profiles.some(
      ({ faultId, master, container, settings }) =>
        faultId === profiles[0]?.faultId &&
        master &&
        container?.dataClaim &&
        reportedPersistence(settings).acrossCrash,
    ),
    brokenRules:
      profiles.length > 0 ? broken.filter(({ id }) => failoverRuleIds.includes(id)) : null,
    idleRules: [
      ...(run.topologyName.startsWith('sentinel')
        ? []
        : ['no-write-fence', 'quorum-needs-every-sentinel']),
      ...(profiles.every(({ master }) => master) ? ['masterauth-missing'] : []),
    ],
    symptoms: new Map(run.faults.map((one) => [firstAttemptOf(one.id), lastingSymptoms(run, one)])),
    hasMissedReturn: aims.includes('missed'),
  };
}

/** What decides the default faults, with the election that this run still lacks. */
export function dueListFacts(run: RunIndex): ListFacts {
  return { ...listFacts(run.topology, run.events), forcesElection: lacksElection(run) };
}

/** A hook that shuts its server down is killed with its container, which a kubelet reports as a failure. */
function hasFailedHook(run: RunIndex, fault: IndexedFault, target: FaultTarget): boolean | null {
  const ends = ofKind(run.events, 'hook-failed')
    .filter(({ faultId, pod }) => faultId === fault.id && pod === target.pod)
    .map(({ lines }) => lines[0])
    .filter((line) => !line?.startsWith(`exited with ${killedExitCode}`));
  return ends.length > 0 && ends.every((line) => line === undefined) ? null : ends.length > 0;
}

/** A sidecar that keeps the old pod from going delays its replacement too. */
function overGrace(run: RunIndex, fault: IndexedFault, target: FaultTarget): Stop['overGrace'] {
  const isSeenStopping = during(ofKind(run.events, 'pod'), fault).some(
    ({ pod }) => pod.uid === target.uid && pod.terminating,
  );
  // A pod may be gone within one poll.
  if (!isSeenStopping) return [];
  const servers = usedUpGrace(run, fault, target)?.map(({ subject }) => subject) ?? null;
  return servers?.length === 0 && podUsedUpGrace(run, fault, target)
    ? [`pod ${target.pod}`]
    : servers;
}

/** What the servers said was wrong throughout the last stability window of a fault. */
function lastingSymptoms(run: RunIndex, fault: IndexedFault): ReadonlyMap<string, string> {
  const sinceUs = fault.endUs - run.timing.stableMs * 1000;
  const last = recoveryOf(run, fault).parts.filter(({ toUs }) => toUs > sinceUs);
  const lasting = (last.at(-1)?.violations ?? []).filter(
    (one) =>
      !hidesState(one) &&
      last.every(({ violations }) =>
        violations.some(({ violation }) => violation.kind === one.violation.kind),
      ),
  );
  return new Map(lasting.map((one) => [one.violation.kind, violationText(one.violation)]));
}
