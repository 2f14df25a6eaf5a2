import type { AnchoredPlace } from '../../model/event/places.ts';
import type { Fix, Place } from '../../model/fix.ts';
import { workloadOf } from '../../model/pod.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { podUidOf } from '../../topology/state.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { hasPassword } from '../structure/auth.ts';
import type { Advice, Variant } from './advice.ts';

/** What a run adds to the catalogue's advice. */
export interface FixContext {
  readonly hasPassword: boolean;
  /** Null for plain replication, a single server, and a topology that is not known. */
  readonly topologyVariant: Exclude<Variant, 'withPassword'> | null;
  readonly places: readonly AnchoredPlace[];
  /** The workloads of the fault's victims. */
  readonly victimWorkloads: readonly string[];
}

export function fixContext(run: RunIndex, fault: IndexedFault | null): FixContext {
  const topology = run.topologyName === 'unknown' ? null : run.topology;
  return {
    hasPassword: hasPassword(run),
    topologyVariant:
      topology === topologyOf('cluster')
        ? 'inCluster'
        : topology === topologyOf('sentinel')
          ? 'withSentinels'
          : null,
    places: ofKind(run.events, 'places').at(-1)?.places ?? [],
    victimWorkloads: (fault?.targets ?? []).flatMap(({ uid }) => {
      const pod = fault?.before.pods.get(podUidOf(uid))?.pod;
      return pod ? workloadOf(pod) : [];
    }),
  };
}

/** The variant of the advice that fits the set-up, with its place. */
export function fixOf(general: Advice, context: FixContext): Fix {
  const variant = context.hasPassword && general.withPassword ? 'withPassword' : null;
  const name = variant ?? context.topologyVariant;
  const advice = (name && general[name]) ?? general;
  const { summary, snippet } = advice;
  const place = placeOf(advice, context);
  return { summary, ...(snippet && { snippet }), ...(place && { place }) };
}

/** The first anchor that the set-up has in exactly one place: of several, any might be wrong. */
function placeOf({ at, inVictim }: Advice, { places, victimWorkloads }: FixContext): Place | null {
  const ofVictims = places.filter(({ workload }) => victimWorkloads.includes(workload));
  const candidates = inVictim && ofVictims.length > 0 ? ofVictims : places;
  for (const wanted of at) {
    const found = candidates.filter(({ anchor }) => anchor === wanted).map(({ place }) => place);
    if (new Set(found.map((place) => JSON.stringify(place))).size === 1) return found[0] ?? null;
  }
  return null;
}
