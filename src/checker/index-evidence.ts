/** Builds the index that every check reads. */
import { hostStalls } from '../expectations/host-stall.ts';
import type { RunEvent } from '../model/event.ts';
import type { Plan } from '../model/plan.ts';
import { topologyOf } from '../topology/catalogue.ts';
import { faultListOf } from '../topology/fault-list.ts';
import type { WorldState } from '../topology/state.ts';
import type { Settings, Topology } from '../topology/topology.ts';
import { acknowledgedTimes } from './acknowledged.ts';
import { takeovers } from './availability/takeovers.ts';
import { type Ledgers, openLedgers } from './counter/ledgers.ts';
import { indexGenerators, withClockSteps } from './generators.ts';
import { gapsOf } from './guards/gaps.ts';
import { missingEvents } from './guards/whole-events.ts';
import { missingRequests } from './guards/whole-history.ts';
import { type History, historyOf } from './history.ts';
import { indexFaults } from './index-faults.ts';
import { phaseUs } from './phases.ts';
import { type Evidence, inOrder, ofKind, type RunIndex, worldAt } from './run-index.ts';

/** Sorts the evidence by time and derives from it what the checks need. */
export function indexEvidence(evidence: Evidence): RunIndex {
  const recorded = inOrder(evidence.events);
  const events = withoutProvoked(recorded);
  // An assert-only run ends after its observation window; its logs come later.
  const lookedUs = evidence.plan.faults.assertOnly ? phaseUs(events, 'window', 'end') : null;
  const endUs = lookedUs ?? lastLook(events);
  const topology = topologyOf(evidence.topology);
  const faults = indexFaults(topology, events, endUs, evidence.plan.faults);
  const settings = settingsOf(topology, evidence.plan, events, faults[0]?.before);
  const ofLoad = indexLoad({ ...evidence, events }, topology);
  return {
    plan: evidence.plan,
    faultList: evidence.faultList ?? faultListOf(evidence.plan, topology, events),
    topology,
    topologyName: evidence.topology,
    notApplicable: evidence.notApplicable ?? [],
    events,
    ...ofLoad,
    faults,
    timing: topology.timing(settings),
    timingKnown: settings.known,
    endUs,
    allowance: ofKind(events, 'allowance')[0] ?? { podMs: 0, allMs: 0, ordered: false },
    stalls: hostStalls(events),
    gaps: gapsOf(events, endUs),
    eventsIncomplete: missingEvents(recorded),
    takeovers: takeovers({ events, faults, topology, load: ofLoad.load }),
  };
}

/** The part of the index that depends on whose load it is. The events must be sorted. */
export function indexLoad(
  evidence: Pick<Evidence, 'plan' | 'events' | 'operations' | 'ledgers'>,
  topology: Topology,
) {
  const { events, plan, operations } = evidence;
  const history = withClockSteps(
    isHistory(operations) ? operations : historyOf(operations),
    events,
  );
  const initial = ofKind(events, 'initial');
  const page = ofKind(events, 'app').at(-1)?.page;
  const home = page?.master === undefined ? undefined : page;
  const slotOf = new Map(initial.map(({ key, slot }) => [key, slot]));
  const load = loadPeriod(events, history);
  const generators = indexGenerators({ events, history, plan, load });
  return {
    history,
    generators,
    ledgers: evidence.ledgers ?? ledgersOf(history, events),
    slotOf,
    covers: (shard: string, key: string) =>
      (home !== undefined && home.key === key ? home.master === shard : true) &&
      topology.covers(shard, key, slotOf.get(key)),
    keys: [...new Set([...initial.map(({ key }) => key), ...history.keys])].sort(),
    acknowledgedUs: acknowledgedTimes(history),
    load,
    historyIncomplete: missingRequests({ events, history, plan, generators }),
  };
}

/** What the run itself records after it has stopped observing. */
const ownKinds: ReadonlySet<RunEvent['kind']> = new Set([
  'phase',
  'timing',
  'data-churned',
  'drill-restart',
  'setting-finding',
  'note',
  'infrastructure',
  'leftover',
]);

/** Leaves out what was observed while the run provoked a measurement, so that it decides nothing. */
function withoutProvoked(events: readonly RunEvent[]): readonly RunEvent[] {
  const [measuring] = ofKind(events, 'measuring');
  if (!measuring) return events;
  return inOrder(events.filter(({ atUs, kind }) => atUs <= measuring.atUs || ownKinds.has(kind)));
}

/**
 * When a measurement, the report or the tear-down began. What happens later is not the set-up's
 * doing, and a stored run must end at the same moment as when it was first judged.
 */
function lastLook(events: readonly RunEvent[]): number {
  const end = events.findIndex(
    (event) =>
      event.kind === 'measuring' ||
      (event.kind === 'phase' &&
        event.edge === 'begin' &&
        (event.name === 'report' || event.name === 'dispose')),
  );
  return (end < 0 ? events.at(-1) : events[end - 1])?.atUs ?? 0;
}

/** The settings that the servers reported, or those of the shipped manifests, or else a guess. */
function settingsOf(
  topology: Topology,
  plan: Plan,
  events: readonly RunEvent[],
  before: WorldState | undefined,
): Settings {
  const world = before ?? worldAt(events, Number.POSITIVE_INFINITY);
  const reported = topology.readSettings(events, world);
  if (reported !== null) return reported;
  const planned = plan.setup.nodeTimeoutMs;
  return planned === null ? topology.defaults : { silenceMs: planned, known: true };
}

function loadPeriod(events: readonly RunEvent[], { startUs }: History): RunIndex['load'] {
  const firstUs = startUs.at(0);
  const lastUs = startUs.at(-1);
  if (firstUs === undefined || lastUs === undefined) return null;
  const drainUs = phaseUs(events, 'drain', 'begin');
  return { fromUs: firstUs, toUs: Math.max(drainUs ?? lastUs, firstUs) };
}

function isHistory(operations: Evidence['operations']): operations is History {
  return 'ids' in operations;
}

function ledgersOf(history: History, events: readonly RunEvent[]): Ledgers {
  const ledgers = openLedgers(history);
  for (const event of events) if (event.kind === 'ledger') ledgers.add(event);
  return ledgers;
}
