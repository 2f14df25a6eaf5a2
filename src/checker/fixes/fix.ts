/** Fits a catalogue's advice to the set-up of a run. */
import type { AnchoredPlace, DeclaredFacts, PlacesEvent } from '../../model/event/places.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { hasChart, isShipped } from '../../model/plan.ts';
import { hasJobs } from '../../model/schema/workloads.ts';
import { replacementHint } from '../../model/text/manual-link.ts';
import type { Fix, Place } from '../../model/verdict/fix.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { podUidOf } from '../../topology/state.ts';
import { supportingWorkloads } from '../applications/connections/reconnections.ts';
import { workloadsServingProbe } from '../applications/probes/serving-workloads.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { hasPassword } from '../structure/auth.ts';
import {
  type Advice,
  inScript,
  inSentinelScript,
  type SuggestedFlag,
  type Variant,
} from './advice.ts';
import { isNoFix } from './gate.ts';
import { forDifference, type RecordedSetup, remedyOf, tailoredAdvice } from './tailor.ts';
import { forLibraryInUse, type LibraryUser } from './timeout-advice.ts';

/** What a run adds to the catalogue's advice. */
export interface FixContext extends RecordedSetup {
  readonly hasPassword: boolean;
  /** Null for plain replication, a single server, and a topology that is not known. */
  readonly topologyVariant: Exclude<Variant, 'withPassword' | 'withJobs'> | null;
  /** The user wrote the servers' manifests, and no chart or operator makes them. */
  readonly isHandWritten?: boolean;
  /** The load adds jobs to a queue. */
  readonly hasJobs: boolean;
  readonly places: readonly AnchoredPlace[];
  readonly declared?: DeclaredFacts | undefined;
  /** The set-up is the new one of an upgrade. */
  readonly upgraded?: true | undefined;
  /** The user's workloads that were connected to a master before the fault. */
  readonly libraryUsers?: readonly LibraryUser[];
  /** The workloads that take the tries of a probe. */
  readonly probedWorkloads?: readonly string[];
  /** The flags that the run had, or their fields in the plan. */
  readonly given?: Readonly<Partial<Record<SuggestedFlag, boolean>>>;
}

/** @param atUs the moment whose set-up is to be changed: after an upgrade, the new one */
export function fixContext(
  run: RunIndex,
  fault: IndexedFault | null,
  atUs = fault?.endUs ?? Infinity,
): FixContext {
  const topology = run.topologyName === 'unknown' ? null : run.topology;
  const { places = [], servers = [], declared, upgraded } = setupAt(run, atUs) ?? {};
  const { setup } = run.plan;
  const supporting = supportingWorkloads(run);
  return {
    hasPassword: hasPassword(run),
    topologyVariant:
      topology === topologyOf('cluster')
        ? 'inCluster'
        : topology === topologyOf('sentinel')
          ? 'withSentinels'
          : null,
    isHandWritten: servers.length > 0 && !isShipped(setup) && !hasChart(setup) && !setup.existing,
    reported:
      ofKind(run.events, 'server-settings').findLast(
        ({ stage }) => (stage === 'upgraded') === !!upgraded,
      )?.servers ?? [],
    hasJobs: hasJobs(run.plan.load.workload),
    places,
    servers,
    declared,
    upgraded,
    outageBudgetMs: run.plan.assert.outageBudgetMs,
    victimWorkloads: (fault?.targets ?? []).flatMap(({ uid }) => {
      const pod = fault?.before.pods.get(podUidOf(uid))?.pod;
      return pod ? workloadOf(pod) : [];
    }),
    libraryUsers: ofKind(run.events, 'connections-before')
      .filter(({ faultId }) => faultId === (fault?.id ?? faultId))
      .flatMap((look) => look.servers.filter(({ role }) => role === 'master'))
      .flatMap(({ workloads }) => workloads)
      .filter(({ workload }) => !supporting.has(workload)),
    probedWorkloads: (run.plan.probes ?? []).flatMap(({ target }) =>
      fault ? workloadsServingProbe(fault, target) : [],
    ),
    given: {
      '--probe': (run.plan.probes ?? []).length > 0,
      '--only-redis': run.plan.setup.onlyRedis === true,
      '--data': Boolean(run.plan.load.dataBytes),
      // The flag only adds a second kind of fault to the plan's steps.
      '--beside': new Set(run.faults.map(({ name }) => name)).size > 1,
    },
  };
}

function setupAt({ events }: RunIndex, atUs: number): PlacesEvent | undefined {
  const isUpgraded = ofKind(events, 'rollout').some(
    (rollout) => rollout.refusal === null && rollout.atUs <= atUs,
  );
  // Old versions recorded only the first set-up, whose lines would be the wrong ones to change.
  return ofKind(events, 'places').findLast(({ upgraded = false }) => upgraded === isUpgraded);
}

const modeOfVariant = { inCluster: 'cluster', withSentinels: 'sentinel' } as const;

export function variantOf(general: Advice, context: FixContext): Advice {
  const { hasPassword, hasJobs, topologyVariant } = context;
  return (
    (hasPassword && general.withPassword) ||
    (hasJobs && general.withJobs) ||
    (topologyVariant && general[topologyVariant]) ||
    general
  );
}

/** Where no fix is known, the way out of a hand-written Sentinel or Cluster is a tested one. */
export function withHardened(fix: Fix, { isHandWritten, topologyVariant }: FixContext): Fix {
  if (!isNoFix(fix) || !isHandWritten || !topologyVariant) return fix;
  return { ...fix, summary: `${fix.summary}; ${replacementHint}` };
}

/** The variant of the advice that fits the set-up, with its place. */
export function fixOf(general: Advice, context: FixContext): Fix {
  const [advice, { topologyVariant }] = [variantOf(general, context), context];
  const { ifGiven } = advice;
  const { summary } = ifGiven && context.given?.[ifGiven.flag] ? ifGiven : advice;
  const difference = forDifference(advice, context);
  const at = advice.at[0]?.startsWith('sentinel') ? inSentinelScript : inScript;
  const place = advice.place ?? placeOf(difference ? { ...advice, at } : advice, context);
  const mode = topologyVariant ? modeOfVariant[topologyVariant] : 'single';
  const tuned = forLibraryInUse({ ...advice, summary }, context.libraryUsers ?? [], mode);
  const remedy = difference?.isOverridden ? undefined : remedyOf(advice, context);
  if (difference)
    return { summary: difference.text, ...(place && { place }), ...(remedy && { remedy }) };
  const { fix, withheld } = tailoredAdvice(tuned, context);
  // A remedy that is left beside a withheld fix is the advice's second one.
  const own = withheld && remedy && advice.otherwise ? { summary: advice.otherwise.title } : fix;
  return { ...withHardened(own, context), ...(place && { place }), ...(remedy && { remedy }) };
}

function onlyPlace(places: readonly Place[]): Place | null {
  const isOne = new Set(places.map((place) => JSON.stringify(place))).size === 1;
  return isOne ? (places[0] ?? null) : null;
}

/** The first anchor that the set-up has in exactly one place: of several, any might be wrong. */
function placeOf({ at, inVictim, workload: only }: Advice, context: FixContext): Place | null {
  const { victimWorkloads } = context;
  const places = context.places.filter(({ workload }) => workload === (only ?? workload));
  const ofVictims = places.filter(({ workload }) => victimWorkloads.includes(workload));
  const candidates = inVictim && ofVictims.length > 0 ? ofVictims : places;
  for (const wanted of at) {
    const found = candidates.filter(({ anchor }) => anchor === wanted).map(({ place }) => place);
    const place = onlyPlace(found);
    if (place) return place;
  }
  return null;
}
