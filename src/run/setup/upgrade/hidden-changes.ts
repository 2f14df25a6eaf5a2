/** What the stand-ins keep an upgrade from showing. The lines name objects and never values. */

import { isDeepStrictEqual } from 'node:util';
import { declarationsFor, originOf } from '../../../kube/resolved/declared-secrets.ts';
import { textsByKey } from '../../../kube/resolved/objects.ts';
import { containersOf } from '../../../kube/resolved/pod.ts';
import { counterpart } from '../../../kube/specs.ts';
import type { HiddenChanges } from '../../../model/event/fault.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { secretUses } from '../../../source/stand-ins/secret-uses.ts';
import { type Completed, standInFields } from '../../../source/stand-ins/stand-ins.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';

export function hiddenChanges(plan: Plan, first: Completed, next: Completed): HiddenChanges {
  const readers = next.objects.flatMap((reader) => {
    const old = counterpart(first.objects, reader);
    if (!old) return [];
    const oldContainers = containersOf(first.objects, old).map(({ name }) => name);
    return { before: keysRead(first, old), after: keysRead(next, reader), oldContainers };
  });
  return {
    undecided: [
      ...new Set(readers.flatMap(unknownValues)),
      ...changedClaims(first, next),
      ...next.withheld.flatMap(({ undecided }) => undecided),
    ],
    assumed: [
      ...new Set(readers.flatMap(assumedRotations)),
      ...newNeeds(plan, first, next),
      ...next.withheld.flatMap(({ assumed }) => assumed),
    ],
  };
}

/** A key of a Secret that a workload reads. */
interface ReadKey {
  /** For messages: `key password of Secret redis`. */
  readonly called: string;
  /** The key's value in the run. */
  readonly value: string;
  readonly isMadeUp: boolean;
  /** Where production gets the value. */
  readonly origin: unknown;
  /** Undefined for an operator's resource. */
  readonly container: string | undefined;
}

/** A workload that both set-ups have. */
interface Reader {
  readonly before: readonly ReadKey[];
  readonly after: readonly ReadKey[];
  readonly oldContainers: readonly string[];
}

function keysRead(side: Completed, reader: KubeObject): readonly ReadKey[] {
  return secretUses(side.objects, reader).flatMap(({ name, keys, isWhole, container }) => {
    const entriesIn = (objects: readonly KubeObject[]): ReadonlyMap<string, string> => {
      const secret = objects.find((one) => nameOf(one) === `Secret ${name}`);
      return secret ? textsByKey(secret) : new Map();
    };
    const sources = declarationsFor(side.declared, name, reader);
    const given = [entriesIn(side.given), ...sources.map(({ entries }) => entries)];
    return [...entriesIn(side.objects)]
      .filter(([key]) => isWhole || keys.includes(key))
      .map(([key, value]) => {
        const isMadeUp = !given.some((entries) => entries.get(key) === value);
        const origin = (isMadeUp && originOf(sources, key)) || { name, key, isMadeUp };
        return { called: `key ${key} of Secret ${name}`, value, isMadeUp, origin, container };
      });
  });
}

function withOrigin(keys: readonly ReadKey[], { origin }: ReadKey): ReadKey | undefined {
  return keys.find((one) => isDeepStrictEqual(one.origin, origin));
}

/** How many variables and files of the key's container have its origin. */
function timesRead(keys: readonly ReadKey[], { container, origin }: ReadKey): number {
  return keys.filter((one) => one.container === container && isDeepStrictEqual(one.origin, origin))
    .length;
}

const howToDecide =
  'to decide, give --manifests and --to-manifests a plain Secret with test values (with SOPS, in place of the encrypted one), and change a value only if production does';

/** New ciphertext may hold a new password or the old one, so neither guess would prove anything. */
function unknownValues({ before, after, oldContainers }: Reader): readonly string[] {
  const dropped = before.filter((one) => timesRead(after, one) < timesRead(before, one));
  return after
    .filter(({ isMadeUp }) => isMadeUp)
    .flatMap((key) => {
      const isOwn = ({ container }: ReadKey): boolean => container === key.container;
      const own = oldContainers.some((name) => name === key.container)
        ? before.filter(isOwn)
        : before;
      // A container that read no Secret may have had its password spelled out.
      const onlyAdds = own.length > 0 && dropped.length === 0;
      const old = withOrigin(dropped.some(isOwn) ? own : before, key);
      if (old ? old.value === key.value : onlyAdds) return [];
      const doubt = old
        ? `the servers' password changes, and the run cannot tell whether ${key.called} follows`
        : `the source of ${key.called} changes, and the run cannot tell whether its value does`;
      return `${doubt}; ${howToDecide}`;
    });
}

function assumedRotations({ before, after }: Reader): string[] {
  return after.flatMap(({ called, value, isMadeUp }) => {
    const old = before.find((one) => one.called === called);
    return !isMadeUp && old?.isMadeUp && old.value !== value
      ? `${called} had a stand-in, so its value changes here although production may keep it; ${howToDecide}`
      : [];
  });
}

/** Unlike a template, a claim has no immutable field that could keep its original modes. */
function changedClaims(first: Completed, next: Completed): readonly string[] {
  return next.given
    .filter((one) => one.kind === 'PersistentVolumeClaim' && counterpart(first.given, one))
    .flatMap((claim) => {
      const modesIn = (objects: readonly KubeObject[]): string =>
        String(asMap(counterpart(objects, claim)?.spec).accessModes);
      const [from, to] = [modesIn(first.given), modesIn(next.given)];
      return from !== to && modesIn(first.objects) === modesIn(next.objects)
        ? `${nameOf(claim)} changes from ${from} to ${to}, which Kubernetes refuses for an existing claim, but its stand-in stays ReadWriteOnce; keep the old accessModes, or decide with --provider kubeconfig`
        : [];
    });
}

const kindNames = {
  secret: 'Secret',
  'storage-class': 'StorageClass',
  'node-label': 'node label',
  claim: 'PersistentVolumeClaim',
};

/** Notes on stand-ins that only the new set-up needs: production may not have these objects yet. */
function newNeeds(plan: Plan, first: Completed, next: Completed): readonly string[] {
  const namesOf = (...sides: readonly Completed[]): readonly string[] =>
    (standInFields(plan, sides).standIns ?? []).map((one) => `${kindNames[one.kind]} ${one.name}`);
  const known = [...namesOf(first), ...next.declared.map(({ name }) => `Secret ${name}`)];
  const added = namesOf(first, next).filter((name) => !known.includes(name));
  return added.map(
    (name) =>
      `only the new set-up needs ${name}, which the run made up; check that production has it`,
  );
}
