import { canonicalJson } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { addTo } from './repository.ts';
import { countsFor, type Stage, stageRank } from './stage.ts';

/** Where an object is, or where one is looked for. */
export interface Place {
  /** The folders around it, the nearest first. */
  readonly folders: readonly string[];
  readonly stage: Stage;
  readonly object: KubeObject;
}

/** More offers than this in one folder decide nothing, and would cost time. */
const maxOffers = 50;

/** Finds what a name refers to in other folders, in time that does not grow with their number. */
export class Nearest<T extends Place> {
  readonly #offers = new Map<string, T[]>();

  add(key: string, offer: T): void {
    for (const folder of offer.folders) addTo(this.#offers, `${folder}\0${key}`, offer);
  }

  /** The offers in the nearest folder that fit best by namespace and stage. */
  find(key: string, from: Place, accepts: (offer: T) => boolean = () => true): T[] {
    for (const folder of from.folders) {
      const offers = this.#offers.get(`${folder}\0${key}`) ?? [];
      if (offers.length > maxOffers) return [];
      const fitting = offers.filter((offer) => fits(offer, from) && accepts(offer));
      const distance = ({ stage }: T) => (stage === from.stage ? -1 : stageRank(stage));
      const least = Math.min(...fitting.map(distance));
      if (fitting.length > 0) return fitting.filter((offer) => distance(offer) === least);
    }
    return [];
  }
}

function fits(offer: Place, from: Place): boolean {
  const [one, other] = [offer, from].map(({ object }) => object.metadata.namespace);
  if (one && other && one !== other) return false;
  if (offer.stage === from.stage || offer.stage === 'unmarked') return true;
  return from.stage === 'unmarked' && countsFor(offer.stage, from.stage);
}

/** Whether the offers are copies of one object. */
export function areSame(offers: readonly Place[]): boolean {
  return new Set(offers.map(({ object }) => canonicalJson(object))).size <= 1;
}
