import { traitsOf } from '../../fault/catalogue.ts';
import type { Span } from '../../model/duration.ts';
import { stepOfFault, wavesOf } from '../../model/fault-step.ts';
import {
  concurrentFaults,
  during,
  type EventOf,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { outlives } from '../structure/storage.ts';
import { freshUs, type Replicated } from './replicated.ts';

type Offset = EventOf<'offset'>;

/** One process's time as a master. */
interface Term extends Span {
  readonly uid: string;
  readonly node: string;
}

/** What the oracle reads of a run. */
type Run = Pick<RunIndex, 'faultList' | 'plan' | 'events' | 'faults'>;

/**
 * The loss windows of a joint group: until the recovery, each master may lose the writes that no
 * replica was shown to have, and those whose copies the faults all destroyed.
 */
export function jointTerms(
  run: Run,
  first: IndexedFault,
  recoveredUs: number | null,
): readonly (Term & { copiedAt(acknowledgedUs: number): Replicated })[] {
  const span = { fromUs: riskBeginsUs(run, first) - freshUs, toUs: recoveredUs ?? first.endUs };
  return termsWithin(run, span).map((term) => ({ ...term, copiedAt: copiesOf(run, first, term) }));
}

/** Replicas that have restarted and are ready again must have all that the master wrote meanwhile. */
function riskBeginsUs(run: Run, first: IndexedFault): number {
  const waves = wavesOf(concurrentFaults(run, first), ({ id }) => stepOfFault(run.faultList, id));
  const restartsReplicas = (fault: IndexedFault): boolean =>
    traitsOf(fault).ends !== 'never' && fault.targets.every(({ role }) => role === 'slave');
  return (waves.find((wave) => !wave.every(restartsReplicas))?.[0] ?? first).beginUs;
}

function termsWithin({ events }: Run, span: Span): readonly Term[] {
  const views = ofKind(events, 'view');
  const ofMasters = views.filter(({ view }) => view.server?.replication.role === 'master');
  return [...Map.groupBy(ofMasters, ({ view }) => view.server?.runId).values()].flatMap((own) => {
    const [first, last] = [own[0], own.at(-1)];
    if (!first?.view.server || !last) return [];
    const { uid, server } = first.view;
    const later = views.filter(({ view, atUs }) => view.uid === uid && atUs > last.atUs);
    // A master that was only silent takes writes again until it is demoted.
    const end = later.find(({ view }) => view.server !== null) ?? later[0];
    const fromUs = Math.max(span.fromUs, first.atUs - freshUs);
    const toUs = Math.min(span.toUs, end?.atUs ?? span.toUs);
    return fromUs < toUs ? { uid, node: server.myId ?? server.runId, fromUs, toUs } : [];
  });
}

/** Offsets are comparable only within a replication id, because a stale master reuses them. */
function copiesOf(
  run: Run,
  first: IndexedFault,
  term: Term,
): (acknowledgedUs: number) => Replicated {
  const group = concurrentFaults(run, first);
  const offsets = during(ofKind(run.events, 'offset'), {
    beginUs: term.fromUs - freshUs,
    endUs: first.endUs,
  }).filter(({ replicationId }) => replicationId !== undefined);
  const own = offsets.filter(
    ({ uid, role, atUs }) => uid === term.uid && role === 'master' && atUs <= term.toUs + freshUs,
  );
  const views = ofKind(run.events, 'view').filter(({ view }) => view.server !== null);
  const others = [...Map.groupBy(views, ({ view }) => view.uid)].flatMap(([uid, [seen]]) => {
    const isPresent = seen && (first.before.views.has(uid) || seen.atUs > first.beginUs);
    if (!isPresent || uid === term.uid) return [];
    const hitUs = group.find(({ targets }) => targets.some((one) => one.uid === uid))?.beginUs;
    const samples = offsets.filter((one) => one.uid === uid);
    return { uid, pod: seen.view.pod, fromUs: seen.atUs, toUs: hitUs ?? Infinity, samples };
  });
  return (acknowledgedUs) => {
    const isNext = ({ atUs }: Offset): boolean =>
      atUs > acknowledgedUs && atUs <= acknowledgedUs + 2 * freshUs;
    const last = own.findLast(({ atUs }) => atUs <= acknowledgedUs);
    const master = own.find(isNext);
    const isEnd = last !== undefined && acknowledgedUs - last.atUs <= freshUs;
    const isKnown =
      (master !== undefined || isEnd) &&
      others.every(
        ({ fromUs, toUs, samples }) =>
          acknowledgedUs < fromUs || acknowledgedUs > toUs - freshUs || samples.some(isNext),
      );
    const holders = others.filter(({ samples }) =>
      samples.some(
        (one) =>
          master && one.replicationId === master.replicationId && one.offset >= master.offset,
      ),
    );
    const uids = [term.uid, ...holders.map(({ uid }) => uid)];
    const left = holders.length === 0 ? 'no' : isCopyLeft(run, group, uids);
    if (left !== 'yes') return { copied: isKnown ? left : 'unknown' };
    const by = `${holders.map(({ pod }) => pod).join(' and ')} had copied the ${master?.offset} bytes that its master had written by then`;
    return { copied: 'yes', by };
  };
}

/**
 * Whether the faults left the data of one of these servers. Only faults that were in force together
 * destroy all copies: a pod that was ready again before the next fault has to have the data.
 */
function isCopyLeft(
  run: Run,
  group: readonly IndexedFault[],
  uids: readonly string[],
): Replicated['copied'] {
  const waves = wavesOf(group, ({ id }) => stepOfFault(run.faultList, id)).map((wave) => {
    const kept = uids.map((uid) => outlives(run, wave, (target) => target.uid === uid));
    return kept.includes('yes') ? 'yes' : kept.includes('unknown') ? 'unknown' : 'no';
  });
  return waves.includes('no') ? 'no' : waves.includes('unknown') ? 'unknown' : 'yes';
}
