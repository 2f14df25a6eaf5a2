import type { RunEvent } from '../model/event.ts';
import { areTogether, type FaultPlan } from '../model/fault-step.ts';
import { resized } from '../topology/resize.ts';
import { advance, emptyWorld, type WorldState } from '../topology/state.ts';
import type { Topology } from '../topology/topology.ts';
import { phaseWithin } from './phases.ts';
import { type EventOf, type IndexedFault, ofKind } from './run-index.ts';

/** The events of one fault and its place in the run. */
interface Part {
  readonly first: EventOf<'fault'>;
  /** All of them, with the first. */
  readonly stages: readonly EventOf<'fault'>[];
  readonly begin: Begin;
  /**
   * A fault lasts until the next one begins that does not overlap it, or until the run ends.
   */
  readonly endUs: number;
  /** The beginning of the first of the faults that were in force together. */
  readonly togetherSince: Begin;
  /** The position of the first event after it. */
  readonly endPlace: number;
}

/** When a fault began, and its position in the events; a guess where it was not recorded. */
interface Begin {
  readonly us: number;
  readonly place: number;
  readonly known: boolean;
}

/** Collects each fault from its events, with the state before and after it. */
export function indexFaults(
  topology: Topology,
  events: readonly RunEvent[],
  endUs: number,
  plan: FaultPlan,
): readonly IndexedFault[] {
  const parts = partsOf(events, endUs, plan);
  const worlds = worldsBefore(
    events,
    parts.flatMap(({ begin, endPlace }) => [begin.place, endPlace]),
  );
  const upgrades = ofKind(events, 'rollout').filter(({ refusal }) => refusal === null);
  return parts.map((part) => {
    const before = worlds.get(part.begin.place) ?? emptyWorld;
    const after = worlds.get(part.endPlace) ?? emptyWorld;
    const whole = worlds.get(part.togetherSince.place) ?? emptyWorld;
    const upgrade = upgrades.find(({ faultId }) => faultId === part.first.faultId);
    const expectation = resized(topology, topology.expect(whole), upgrade?.resize);
    const fault = recorded(events, part);
    const targets = fault.targets.filter(({ uid }) => !upgrade?.operator?.spared.includes(uid));
    // The time for the recovery counts from the end of a restore.
    const restore = ofKind(events, 'drill-job').find(
      ({ task, faultId }) => task === 'restore' && faultId === fault.id,
    );
    const releasedUs = restore?.atUs ?? fault.releasedUs;
    return { ...fault, targets, before, after, expectation, releasedUs };
  });
}

function partsOf(events: readonly RunEvent[], endUs: number, plan: FaultPlan): readonly Part[] {
  const byFault = Map.groupBy(ofKind(events, 'fault'), ({ faultId }) => faultId);
  const begun = [...byFault.values()].flatMap((stages) => {
    const [first] = stages;
    return first ? [{ first, stages, begin: beginOf(events, first) }] : [];
  });
  return begun.map((part) => {
    const isWith = ({ first }: Pick<Part, 'first'>) =>
      areTogether(plan, part.first.faultId, first.faultId);
    const togetherSince = begun.find(isWith)?.begin ?? part.begin;
    const partEndUs = begun[begun.findLastIndex(isWith) + 1]?.begin.us ?? endUs;
    const past = events.findIndex(({ atUs }) => atUs > partEndUs);
    return { ...part, togetherSince, endUs: partEndUs, endPlace: past < 0 ? events.length : past };
  });
}

/** What the fault's own events say. */
function recorded(
  events: readonly RunEvent[],
  { first, stages, begin, endUs }: Part,
): Omit<IndexedFault, 'before' | 'after' | 'expectation'> {
  const at = (stage: string) => stages.find((event) => event.stage === stage)?.atUs ?? null;
  const landings = stages.filter(({ stage }) => stage === 'landed' || stage === 'missed');
  const landed = landings.filter(({ stage }) => stage === 'landed');
  const releaseUs = at('release') ?? at('released');
  const held = stages.find(({ stage }) => stage === 'injected')?.held;
  const recovering = phaseWithin(events, 'recover', first.atUs, endUs);
  return {
    id: first.faultId,
    name: first.name,
    hold: first.hold,
    ...(first.return && { return: first.return }),
    ...(first.dose && { dose: first.dose }),
    ...(first.traits && { traits: first.traits }),
    // Older versions did not record this. The victim was held if it was released, or if the run
    // got no further.
    held: held ?? (first.hold === 'auto' && (releaseUs !== null || !recovering)),
    targets: stages.find(({ targets }) => targets.length > 0)?.targets ?? [],
    predicted: stages.findLast(({ predicted }) => predicted !== null)?.predicted ?? null,
    draws: stages.flatMap(({ draws = [] }) => draws),
    beginUs: begin.us,
    begun: begin.known,
    injectedUs: begin.known ? at('injected') : null,
    landing: landingOf(landings),
    ...(landings[0]?.keptDownMs && { keptDownMs: landings[0].keptDownMs }),
    confirmed: new Set(landed.flatMap(({ targets }) => targets.map(({ uid }) => uid))),
    releaseUs,
    releasedUs: at('released'),
    endUs,
  };
}

/** The states right before the events at these positions, computed in one pass. */
function worldsBefore(
  events: readonly RunEvent[],
  places: readonly number[],
): ReadonlyMap<number, WorldState> {
  const wanted = new Set(places);
  const worlds = new Map<number, WorldState>();
  let world = emptyWorld;
  for (const [place, event] of events.entries()) {
    if (wanted.has(place)) worlds.set(place, world);
    world = advance(world, event);
  }
  return worlds.set(events.length, world);
}

/** From the fault's own record, or else from its phase. */
function beginOf(events: readonly RunEvent[], first: EventOf<'fault'>): Begin {
  const own = { us: first.atUs, place: events.indexOf(first) };
  if (first.stage === 'inject') return { ...own, known: true };
  const place = events.findLastIndex(
    (event) =>
      event.atUs <= first.atUs &&
      event.kind === 'phase' &&
      event.name === 'inject' &&
      event.edge === 'begin' &&
      (event.faultId ?? first.faultId) === first.faultId,
  );
  const phase = events[place];
  return phase ? { us: phase.atUs, place, known: true } : { ...own, known: false };
}

/** Each target confirms the fault on its own; if one was missed, the fault counts as missed. */
function landingOf(landings: readonly EventOf<'fault'>[]): IndexedFault['landing'] {
  if (landings.length === 0) return null;
  const missed = landings.filter(({ stage }) => stage === 'missed');
  const shown = missed.length > 0 ? missed : landings;
  return { landed: missed.length === 0, detail: shown.map(({ detail }) => detail).join('; ') };
}
