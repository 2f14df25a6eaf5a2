import { formatMs } from '../model/duration.ts';
import type { RunEvent } from '../model/event.ts';
import { votesNeeded } from '../model/server-facts.ts';
import type { SentinelMaster } from '../model/view.ts';

/** An election among Sentinels that no candidate won, while the master stayed down. */
export interface LostElection {
  readonly master: string;
  readonly beginUs: number;
  /** The pods of the Sentinels that stood. */
  readonly candidates: readonly string[];
  /** A candidate heard from enough Sentinels to win. */
  readonly hadVoters: boolean;
  readonly failoverTimeoutMs: number;
  /** The candidates stand again after twice their failover timeout. */
  readonly nextUs: number;
}

/** A candidate gives up after this time or its failover timeout (sentinel.c, sentinelFailoverWaitStart). */
export const electionTimeoutMs = 10_000;

interface Election {
  readonly beginUs: number;
  readonly epoch: number;
  /** When each Sentinel that still stands began to, by its uid. */
  readonly standing: Map<string, number>;
  readonly losers: { readonly pod: string; readonly view: SentinelMaster }[];
  /** A candidate may have won. */
  isInDoubt: boolean;
}

/** Returns a function that takes each event in turn, and gives the elections that were lost with it. */
export function followElections(): (event: RunEvent) => readonly LostElection[] {
  const open = new Map<string, Election>();
  return (event) => {
    if (event.kind === 'target-gone')
      for (const [name, { standing }] of open) if (standing.has(event.uid)) open.delete(name);
    if (event.kind !== 'view') return [];
    const { atUs } = event;
    const { uid, pod, sentinel } = event.view;
    return (sentinel?.masters ?? []).flatMap((view) => {
      const stands = view.flags.includes('failover_in_progress');
      const election = open.get(view.name) ?? (stands ? begun(atUs, view) : null);
      if (!election) return [];
      open.set(view.name, election);
      const sinceUs = election.standing.get(uid);
      election.isInDoubt ||=
        view.configEpoch > election.epoch ||
        view.replicas.some(({ flags }) => flags.includes('promoted'));
      if (stands) election.standing.set(uid, sinceUs ?? atUs);
      if (stands || sinceUs === undefined) return [];
      election.standing.delete(uid);
      election.losers.push({ pod, view });
      // A winner that finds no replica to promote gives up at once.
      const leastMs = Math.min(electionTimeoutMs, view.failoverTimeoutMs) / 2;
      election.isInDoubt ||= atUs - sinceUs < leastMs * 1000;
      if (election.standing.size > 0) return [];
      open.delete(view.name);
      return election.isInDoubt || !view.flags.includes('s_down') ? [] : lost(view.name, election);
    });
  };
}

function begun(beginUs: number, { configEpoch: epoch }: SentinelMaster): Election {
  return { beginUs, epoch, standing: new Map(), losers: [], isInDoubt: false };
}

function lost(master: string, { beginUs, losers }: Election): LostElection {
  const failoverTimeoutMs = Math.min(...losers.map(({ view }) => view.failoverTimeoutMs));
  const hadVoters = losers.some(({ view: { sentinels, quorum } }) => {
    const heard = sentinels.filter(({ flags }) => !flags.includes('s_down'));
    return 1 + heard.length >= votesNeeded(1 + sentinels.length, quorum);
  });
  const candidates = [...new Set(losers.map(({ pod }) => pod))].sort();
  const nextUs = beginUs + 2000 * failoverTimeoutMs;
  return { master, beginUs, candidates, hadVoters, failoverTimeoutMs, nextUs };
}

/** The votes themselves are not seen: they may have been split, or refused. */
export function lostElectionText({ master, candidates, hadVoters }: LostElection): string {
  if (!hadVoters) return `the Sentinels' election for ${master} failed, with too few voters`;
  return candidates.length > 1
    ? `${candidates.join(' and ')} stood in the Sentinels' election for ${master}, and none won`
    : `the Sentinels' election for ${master} failed`;
}

export function retryText({ failoverTimeoutMs }: LostElection): string {
  return `twice the failover-timeout of ${formatMs(failoverTimeoutMs)}`;
}
