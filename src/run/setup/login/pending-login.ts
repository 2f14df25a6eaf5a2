import { containersOf } from '../../../kube/resolved/pod.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isShipped, type Plan, type SetupPlan } from '../../../model/plan.ts';
import {
  aclUsers,
  candidatesOf,
  type SecretText,
  type SpelledPassword,
  secretTexts,
  spelledPasswords,
} from '../../../source/login/candidates.ts';
import {
  type Credentials,
  mountedCa,
  type OpenQuestions,
} from '../../../source/login/credentials.ts';
import { secretReferences } from '../../../source/login/secret-references.ts';
import { markedPart } from '../../../source/parts/redis-service.ts';

/**
 * What to find out once the servers run; null when the credentials are final. Those of a chart
 * never are, because its installation generates other values than our rendering.
 */
export function openQuestions(
  setup: SetupPlan,
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): OpenQuestions | null {
  if (isShipped(setup) || setup.existing) return null;
  const references = servers.flatMap(secretReferences);
  const isCreatedLater = references.some(
    ({ name }) => !objects.some((one) => one.kind === 'Secret' && one.metadata.name === name),
  );
  const password =
    setup.auth === null && (isCreatedLater || candidatesOf(objects, servers).passwords.length > 0);
  const user =
    (setup.authUser ?? null) === null &&
    (password ||
      (setup.auth !== null && servers.some((server) => aclUsers(objects, server).length > 0)));
  const ca =
    (setup.tls ?? null) === null &&
    (isCreatedLater || servers.some((server) => mountedCa(objects, server) !== null));
  const mayBeGenerated = setup.chart !== null && references.length > 0;
  return password || user || ca || mayBeGenerated ? { password, user, ca } : null;
}

/**
 * The credentials after an upgrade: what the new manifests have where the first have the present
 * ones. A value that is not in the first was generated at the installation, and stays.
 * @returns them, and the plan that names the passwords' Secrets
 */
export function upgradedCredentials(
  plan: Plan,
  credentials: Credentials,
  first: readonly KubeObject[],
  next: readonly KubeObject[],
): { readonly plan: Plan; readonly credentials: Credentials } {
  const placeOf = (value: string | null) => secretTexts(first).find((one) => one.value === value);
  const nextPlaceOf = (value: string | null, part: Part) => {
    const place = placeOf(value);
    if (place === undefined) return undefined;
    const { name, key } = movedPlace(place, part, first, next) ?? place;
    return secretTexts(next).find(
      (one) => one.name === name && one.key === key && one.index === place.index,
    );
  };
  const follow = (value: string | null, part: Part = 'redis') =>
    placeOf(value)
      ? (nextPlaceOf(value, part)?.value ?? value)
      : followSpelled(value, part, first, next);
  const sourceOf = (value: string | null, part: Part = 'redis') => {
    const place = nextPlaceOf(value, part) ?? placeOf(value);
    return place ? ({ kind: 'secret', name: place.name, key: place.key } as const) : null;
  };
  const { password, sentinelPassword, tls } = credentials;
  const sources = {
    auth: sourceOf(password),
    sentinelAuth: sourceOf(sentinelPassword, 'sentinel'),
  };
  return {
    plan: { ...plan, setup: { ...plan.setup, ...sources } },
    credentials: {
      ...credentials,
      password: follow(password),
      sentinelPassword: follow(sentinelPassword, 'sentinel'),
      tls: tls && { ...tls, ca: follow(tls.ca) ?? tls.ca },
    },
  };
}

type Part = 'redis' | 'sentinel';
type Place = Pick<SecretText, 'name' | 'key'>;

/** Sentinels may run in the servers' pods. */
function workloadsIn(objects: readonly KubeObject[], part: Part): readonly KubeObject[] {
  const own = objects.filter((object) => markedPart(object) === part);
  return own.length > 0 ? own : objects.filter((one) => markedPart(one) === 'redis');
}

/**
 * The Secret's key that the new pods get in the variable or file where the old ones got `place`;
 * undefined if they still get that one.
 */
function movedPlace(
  place: Place,
  part: Part,
  first: readonly KubeObject[],
  next: readonly KubeObject[],
): Place | undefined {
  const isAtPlace = ({ name, key }: Place) => name === place.name && key === place.key;
  const [before, after] = [secretsBySlot(first, part), secretsBySlot(next, part)];
  if (after.some(isAtPlace)) return undefined;
  const slots = before.filter(isAtPlace).map(({ slot }) => slot);
  return after.find(({ slot }) => slots.includes(slot));
}

/** The Secrets' keys that the pods get, each with its variable's name or its file's path. */
function secretsBySlot(objects: readonly KubeObject[], part: Part): (Place & { slot: string })[] {
  return workloadsIn(objects, part)
    .flatMap((workload) => containersOf(objects, workload))
    .flatMap((container) => [...container.variables, ...container.files])
    .filter(([, { origin }]) => origin.object.kind === 'Secret')
    .map(([slot, { origin }]) => ({
      slot,
      name: origin.object.metadata.name,
      key: String(origin.path.at(-1)),
    }));
}

/**
 * What the new manifests spell out in the place of a password. A client's copy of it, such as
 * `masterauth`, may lag behind, so `requirepass` goes first.
 */
function followSpelled(
  value: string | null,
  part: Part,
  first: readonly KubeObject[],
  next: readonly KubeObject[],
): string | null {
  const spelledIn = (objects: readonly KubeObject[]) => {
    const workloads = workloadsIn(objects, part);
    return { workloads, passwords: spelledPasswords(objects, workloads) };
  };
  const [before, after] = [spelledIn(first), spelledIn(next)];
  const places = before.passwords.filter((one) => one.value === value);
  const old = places.find(({ isRequired }) => isRequired) ?? places[0];
  if (old === undefined) return value;
  const isThere = (one: SpelledPassword) =>
    one.place === old.place && one.after === old.after && one.isRequired === old.isRequired;
  const same = after.passwords.filter(isThere)[before.passwords.filter(isThere).indexOf(old)];
  if (same !== undefined) return same.value;
  // The password has moved, maybe into a Secret; only a single new value is sure to be it.
  const valuesOf = (objects: readonly KubeObject[], workloads: readonly KubeObject[]) =>
    candidatesOf(objects, workloads).passwords.map((one) => one.value);
  const [known, offered] = [valuesOf(first, before.workloads), valuesOf(next, after.workloads)];
  const [only, ...more] = offered.filter((one) => !known.includes(one));
  return offered.includes(old.value) || more.length > 0 ? value : (only ?? value);
}
