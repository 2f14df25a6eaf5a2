import { isAbrupt, traitsOf } from '../../../fault/catalogue.ts';
import { reportedPersistence } from '../../../model/directives.ts';
import type { DurabilityEvent } from '../../../model/event/disk.ts';
import { masteredShard } from '../../../model/fault.ts';
import { restartedContainer } from '../../../model/kube/pod.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { podUidOf } from '../../../topology/state.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { durabilityOf } from '../../data/durability.ts';
import { type Advice, atSetting, inScript, inWorkload } from '../../fixes/advice.ts';
import { persist } from '../../fixes/shared-advice.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../../run-index.ts';
import { wasStopped } from '../../structure/pod-trouble.ts';

/** What the masters that a fault hit reported before it. Null in a field: unknown, or they differ. */
export interface VictimDisk {
  readonly appendOnly: boolean | null;
  /** A claim is known to hold the data directory. */
  readonly hasClaim: boolean;
  readonly lostPower: boolean;
  /** The servers could not save at their end, and the run had asked for no snapshot. */
  readonly diedUnsaved: boolean;
  /** The fault deleted the claim, and with it any file that a setting could have written. */
  readonly lostClaim: boolean;
}

function masterVictims({ victims }: FaultAccount): FaultAccount['victims'] {
  return victims.filter(({ target }) => masteredShard(target) !== null);
}

export function victimDiskOf(run: RunIndex, account: FaultAccount): VictimDisk | null {
  const pods = masterVictims(account).map(({ target }) => target.pod);
  const profiles = ofKind(run.events, 'server-profile').filter(
    ({ stage, faultId, pod }) =>
      stage === 'before' && faultId === account.fault.id && pods.includes(pod),
  );
  if (profiles.length === 0) return null;
  const allHave = (value: boolean) =>
    profiles.every(({ settings }) => reportedPersistence(settings).appendOnly === value);
  return {
    appendOnly: allHave(true) ? true : allHave(false) ? false : null,
    hasClaim: profiles.every(({ container }) => container?.dataClaim != null),
    lostPower: traitsOf(account.fault.name).ends === 'power',
    diedUnsaved:
      isAbrupt(account.fault.name) &&
      !masterVictims(account).some(
        ({ target }) => durabilityOf(run, account.fault.id, target)?.save,
      ),
    lostClaim: traitsOf(account.fault.name).takesClaim === true,
  };
}

/**
 * Whether a master that saves to a claim only by snapshots came back empty in a pod that ran before
 * the old one was gone. The save is too short for the polls of the servers to show that overlap.
 */
export function racedLastSave(run: RunIndex, account: FaultAccount): boolean {
  const { fault } = account;
  const pods = during(ofKind(run.events, 'pod'), fault);
  return masterVictims(account).some(({ target, record }) => {
    const uid = podUidOf(target.uid);
    const owner = fault.before.pods.get(uid)?.pod.owner;
    if (record.mode !== 'wiped' || owner?.kind !== 'ReplicaSet') return false;
    const [before, after] = ['before', 'after'].map((when) =>
      ofKind(run.events, 'server-profile').find(
        ({ stage, faultId, shard, master }) =>
          stage === when && faultId === fault.id && shard === target.shard && master,
      ),
    );
    const claim = before?.container?.dataClaim;
    if (!claim || claim !== after?.container?.dataClaim) return false;
    const { appendOnly, snapshots } = reportedPersistence(before.settings);
    if (!snapshots || appendOnly !== false) return false;
    const isGraceful = pods.some(({ pod }) => pod.uid === uid && (pod.graceSeconds ?? 0) > 1);
    const gone = ofKind(run.events, 'pod-gone').find((event) => event.uid === uid);
    const started = pods.find(
      ({ pod }) => pod.name === after.pod && pod.uid !== uid && pod.phase === 'Running',
    );
    return isGraceful && started !== undefined && gone !== undefined && started.atUs <= gone.atUs;
  });
}

/** What a full disk or a power loss did to its master. */
export interface DiskFacts {
  /** How the server ended while its disk was full; null when it kept running. */
  readonly endedBy: 'liveness-probe' | 'exit' | null;
  readonly durability: DurabilityEvent | null;
}

export function diskFactsOf(run: RunIndex, fault: IndexedFault): DiskFacts | null {
  const [target] = fault.targets;
  if (!target) return null;
  const durability = durabilityOf(run, fault.id, target);
  if (traitsOf(fault).answersWith !== 'MISCONF') return { endedBy: null, durability };
  const before = fault.before.pods.get(target.uid)?.pod;
  const ours = ofKind(run.events, 'disk-recovery').find(
    ({ faultId, wait }) => faultId === fault.id && wait === 'restart',
  );
  const ended = during(ofKind(run.events, 'pod'), { ...fault, endUs: ours?.fromUs ?? fault.endUs })
    .flatMap(({ pod }) => (pod.uid === target.uid && restartedContainer(before, pod)) || [])
    .find(({ name }) => name === target.container);
  if (!ended) return { endedBy: null, durability };
  const hasProbe = ofKind(run.events, 'server-profile').some(
    ({ pod, container }) => pod === target.pod && container?.livenessProbe,
  );
  return {
    endedBy: hasProbe && wasStopped(ended.lastExit) ? 'liveness-probe' : 'exit',
    durability,
  };
}

const appendOnlyOnClaim: Advice = {
  summary:
    'Turn on appendonly, because a snapshot lacks the writes since it was taken; on servers that have data, run CONFIG SET appendonly yes before the rollout',
  remedy: remedies.appendOnly,
  at: ['appendonly-off', ...atSetting('appendonly')],
  inVictim: true,
};

const appendOnlyAndClaim: Advice = {
  ...persist,
  summary:
    'Turn on appendonly, because a killed server cannot save, and keep its file on a volume that outlives the pod',
};

const saveToClaim: Advice = {
  ...persist,
  summary:
    'Turn on appendonly or let the server save when it stops (no save "" or SHUTDOWN NOSAVE), and keep the files at the start; the data directory is on a volume already',
};

const keepAppendOnlyFile: Advice = {
  summary:
    'Mount a volume that outlives the pod at the data directory (dir), and keep its files at the start; appendonly is on already',
  remedy: remedies.dataClaim,
  at: ['ephemeral-data-volume', ...inWorkload],
  inVictim: true,
};

const keepFiles: Advice = {
  summary:
    'Look for what deletes or replaces the data files at the start, changes dir or appendfilename, or turns appendonly on only after the start; appendonly is on and a claim holds the files',
  at: inScript,
  inVictim: true,
};

const syncEveryWrite: Advice = {
  summary:
    'Set appendfsync always where no write may be lost with the power; it makes every write wait for the disk',
  remedy: remedies.syncAlways,
  at: atSetting('appendfsync'),
  inVictim: true,
};

const copyElsewhere: Advice = {
  summary:
    'Keep a copy outside this volume: a replica that can take over, or more frequent backups. No setting saves writes whose disk is lost',
  at: inWorkload,
  inVictim: true,
};

/** Advice on the kinds of persistence that the servers lack; null if unknown. */
export function missingPersistence({
  persistence,
  wiped,
}: {
  readonly persistence: VictimDisk | null;
  readonly wiped: boolean;
}): Advice | null {
  if (persistence?.lostClaim) return copyElsewhere;
  if (persistence === null || persistence.appendOnly === null) return null;
  const { appendOnly, hasClaim, lostPower, diedUnsaved } = persistence;
  if (!appendOnly && wiped && diedUnsaved) return hasClaim ? appendOnlyOnClaim : appendOnlyAndClaim;
  // A server that came back with part of its data has a volume, and loads its files.
  if (!appendOnly) return wiped ? (hasClaim ? saveToClaim : null) : appendOnlyOnClaim;
  if (!wiped && lostPower) return syncEveryWrite;
  return hasClaim || !wiped ? keepFiles : keepAppendOnlyFile;
}
