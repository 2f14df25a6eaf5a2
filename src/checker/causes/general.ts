/** The causes of violations that no known mechanism explains. They say only what was seen. */
import type { Symptom } from '../../model/verdict/symptom.ts';
import type { Violation } from '../../model/verdict/violation.ts';
import { answersIn, livePods, type WorldState } from '../../topology/state.ts';
import { inScript, inWorkload } from '../fixes/advice.ts';
import { type Cause, checksOfSentinels } from './cause.ts';
import type { CauseContext } from './context.ts';

const checks = [
  'topology-formed',
  'ip-rewrite',
  'identity-kept',
  'slots-covered',
  ...checksOfSentinels,
] as const;

export const generalCauses = [
  {
    id: 'ring-of-replicas',
    checks,
    shownBy: 'Several replicas follow each other, and no more exact cause fits',
    explanation: 'Replicas follow each other in a ring, so none of them has a master',
    fix: {
      summary:
        'Let each server ask for the current master at its start, since a stored name may be out of date, and let one become the master if there is none',
      at: inScript,
    },
  },
  {
    id: 'master-added',
    checks,
    shownBy: 'More servers are masters than before the fault, and no more exact cause fits',
    explanation: 'There are more masters than before the fault',
    fix: {
      summary:
        'Let the script or manager that brings a server back join it as a replica of the master that lacks one',
      at: [],
    },
  },
  {
    id: 'server-absent',
    checks,
    shownBy: 'A server is missing, unready or silent, and no more exact cause fits',
    explanation: 'A server is missing, is not ready or gives no usable answer',
    fix: {
      summary: "Find what that server waits for in its log and in its pod's Events",
      at: inWorkload,
    },
  },
  {
    id: 'wrong-roles',
    checks,
    shownBy: 'A master, a replica or its link is missing or extra, and no more exact cause fits',
    explanation: 'The servers do not have the roles and links that the set-up needs',
    fix: {
      summary:
        'Check how a starting server gets its role and finds its master, in the start script and in any manager',
      at: [],
    },
  },
  {
    id: 'wrong-address',
    checks,
    shownBy: 'An address does not lead to its server, and no more exact cause fits',
    explanation: 'An address in use does not lead to the server that it stands for',
    fix: {
      summary: "Find where that address is kept, and renew it whenever a pod's address changes",
      at: [],
    },
  },
  {
    id: 'wrong-membership',
    checks,
    shownBy: "A server's or Sentinel's view of the others is wrong, and no more exact cause fits",
    explanation: 'A server or Sentinel does not see the set-up as it should be',
    fix: {
      summary:
        'Check that the pods reach each other, that each keeps its identity across a restart, and that those which are gone are removed',
      at: [],
    },
  },
] as const satisfies readonly Cause[];

type GeneralId = (typeof generalCauses)[number]['id'];

/** A new kind of violation does not compile until it has its row. */
// biome-ignore format: The kinds of one cause stand together.
export const causeOfKind: Readonly<Record<Violation['kind'], GeneralId>> = {
  'pods-unlisted': 'server-absent', 'pod-missing': 'server-absent', 'pod-not-ready': 'server-absent',
  'never-seen': 'server-absent', 'not-looked-at': 'server-absent', unreadable: 'server-absent',
  unreachable: 'server-absent', 'no-answer': 'server-absent', 'sentinel-unseen': 'server-absent',

  'slots-claimed-twice': 'wrong-roles', 'slots-unclaimed': 'wrong-roles', 'two-roles': 'wrong-roles',
  unreplicated: 'wrong-roles', 'follows-nobody': 'wrong-roles', 'no-slots-owned': 'wrong-roles',
  'lonely-slots': 'wrong-roles', 'too-few-replicas': 'wrong-roles', 'link-down': 'wrong-roles',
  'follows-no-master': 'wrong-roles', 'no-master': 'wrong-roles', 'too-many-masters': 'wrong-roles',
  'too-few-masters': 'wrong-roles', 'lonely-master': 'wrong-roles', 'follows-itself': 'wrong-roles',
  'follows-unnamed': 'wrong-roles', 'named-replica': 'wrong-roles',

  'own-address': 'wrong-address', 'clients-astray': 'wrong-address', 'peer-address': 'wrong-address',
  'dials-elsewhere': 'wrong-address', 'follows-stranger': 'wrong-address',
  'named-astray': 'wrong-address', 'service-astray': 'wrong-address',

  'no-own-line': 'wrong-membership', 'slots-unknown': 'wrong-membership', tilt: 'wrong-membership',
  'slots-elsewhere': 'wrong-membership', 'cluster-state': 'wrong-membership',
  'no-node-id': 'wrong-membership', 'other-node': 'wrong-membership', 'node-twice': 'wrong-membership',
  'node-count': 'wrong-membership', 'peer-flags': 'wrong-membership', 'pods-disagree': 'wrong-membership',
  'listed-replica-only': 'wrong-membership', 'unlisted-replica': 'wrong-membership',
  'sentinels-disagree': 'wrong-membership', 'knows-no-master': 'wrong-membership',
  'no-sentinel-knows': 'wrong-membership', 'master-flags': 'wrong-membership',
  'below-quorum': 'wrong-membership', 'same-sentinel-id': 'wrong-membership',
  'sentinel-count': 'wrong-membership', 'replica-count': 'wrong-membership',
  'listed-twice': 'wrong-membership',
};

/** The general cause of the first violation, with this run's sentences; null without a violation. */
export function generalCauseOf(
  symptoms: readonly Symptom[],
  observed: string,
  { before, world }: Pick<CauseContext, 'before' | 'world'>,
): { readonly cause: Cause; readonly explanation: string } | null {
  const violation = symptoms.find((one): one is Violation => one.kind in causeOfKind);
  if (!violation) return null;
  const [old, now] = [before && rolesIn(before), rolesIn(world)];
  const ring = [...now.keys()].filter((pod) => isInRing(pod, now));
  const [had, has] = [old ? mastersIn(old) : [], mastersIn(now)];
  const ofKind = causeOfKind[violation.kind];
  const isOfRoles = ofKind === 'wrong-roles' || ofKind === 'wrong-membership';
  // Neither a scale-out nor a master that did not answer before is an added master.
  const isAdded = has.length > had.length && now.size <= (old?.size ?? 0);
  const earlier = new Set(before && answersIn(before).servers.map(({ runId }) => runId));
  const started = [...world.views.values()]
    .filter(({ pod, server }) => has.includes(pod) && server && !earlier.has(server.runId))
    .map(({ pod }) => `. ${pod} came back as a master`);
  const added = `${has.length} in place of ${had.length}${started.slice(0, maxChanges).join('')}`;
  const [id, seen] =
    isOfRoles && ring.length > 1
      ? ['ring-of-replicas', ring.map((pod) => `${pod} follows ${now.get(pod)}`).join(', ')]
      : isOfRoles && isAdded
        ? ['master-added', added]
        : [ofKind, observed];
  const cause = generalCauses.find((one) => one.id === id) as Cause;
  const changes = old && id !== 'ring-of-replicas' ? `. ${changesText(old, now)}` : '';
  return { cause, explanation: `${cause.explanation}: ${seen}${changes}` };
}

/** For each server that answers, the pod or address that it follows; null for a master. */
type Roles = ReadonlyMap<string, string | null>;

function rolesIn(world: WorldState): Roles {
  const pods = livePods(world);
  const podAt = (host: string) =>
    pods.find(({ name, ips }) => ips.includes(host) || name === host.split('.')[0])?.name ?? host;
  return new Map(
    pods.flatMap(({ name, uid }) => {
      const { role, masterHost } = world.views.get(uid)?.server?.replication ?? {};
      return role ? [[name, role === 'master' ? null : podAt(masterHost ?? 'no server')]] : [];
    }),
  );
}

function mastersIn(roles: Roles): readonly string[] {
  return [...roles.keys()].filter((pod) => roles.get(pod) === null);
}

function isInRing(pod: string, roles: Roles): boolean {
  const followed = new Set([roles.get(pod)]);
  for (const next of followed) if (next) followed.add(roles.get(next));
  return roles.get(pod) !== pod && followed.has(pod);
}

const maxChanges = 4;

function changesText(old: Roles, now: Roles): string {
  const roleText = (role: string | null | undefined) =>
    role === undefined ? 'absent' : role === null ? 'a master' : `a replica of ${role}`;
  const changes = [...new Set([...old.keys(), ...now.keys()])]
    .filter((pod) => old.get(pod) !== now.get(pod))
    .map((pod) => `${pod} was ${roleText(old.get(pod))} and is ${roleText(now.get(pod))}`);
  if (changes.length === 0) return 'Every server has the role that it had before the fault';
  const more = changes.length > maxChanges ? `; and ${changes.length - maxChanges} more` : '';
  return `Since the fault, ${changes.slice(0, maxChanges).join('; ')}${more}`;
}
