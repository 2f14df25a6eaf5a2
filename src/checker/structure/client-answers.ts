/** What plain clients were answered at each address, before a fault and during it. */
import { type EventOf, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { type MasterTerm, masterTermOf } from './master-term.ts';

export type Answers = EventOf<'client'>;

/**
 * An address counts as the master's if every new connection reached the master during this time
 * before a fault, µs.
 */
const beforeUs = 5_000_000;
/**
 * Answers are recorded after a second, and the one that ends the second may come another second
 * later, µs.
 */
const silentUs = 2_000_000;

export interface Endpoint {
  readonly address: string;
  readonly term: MasterTerm;
  readonly during: readonly Answers[];
  /** Before the fault. Then a refusal is no proof of the recovery. */
  readonly tookWrites: boolean;
  /** Before the fault. */
  readonly ledOnlyToMaster: boolean;
}

export function plainAnswers({ events }: RunIndex): readonly Answers[] {
  return ofKind(events, 'client').filter(({ route }) => route === undefined);
}

/** The addresses at which a server answered just before the fault. */
export function answeringEndpoints(run: RunIndex, fault: IndexedFault): readonly Endpoint[] {
  const byAddress = Map.groupBy(plainAnswers(run), ({ address }) => address);
  return [...byAddress].flatMap(([address, all]) => {
    const term = masterTermOf(run, fault, all[0]?.key ?? '');
    const before = all.filter(
      ({ atUs, stays, server }) =>
        !stays && server !== null && atUs > fault.beginUs - beforeUs && atUs <= fault.beginUs,
    );
    if (term === null || before.length === 0) return [];
    return {
      address,
      term,
      during: all.filter(({ atUs }) => atUs > fault.beginUs && atUs <= fault.endUs),
      tookWrites: before.some(({ error }) => error === null),
      ledOnlyToMaster: before.every(({ server }) => server === term.before),
    };
  });
}

export const countOf = (answers: readonly Answers[]) =>
  answers.reduce((sum, { count }) => sum + count, 0);

/**
 * Equal answers are recorded after a second. If it took longer, the last answer came after a
 * silence. A paused server acknowledges one write when it wakes up, and none during the pause.
 */
const withoutSilence = (series: Answers): Answers =>
  series.forUs > silentUs ? { ...series, count: 1, forUs: 0 } : series;

/** Answers of other servers since the present master took over. */
export function sinceReplaced({ term, during }: Endpoint, stays: boolean): readonly Answers[] {
  return during
    .map(withoutSilence)
    .filter(
      (series) =>
        series.stays === stays &&
        series.server !== null &&
        series.server !== term.now &&
        series.atUs > term.sinceUs,
    );
}
