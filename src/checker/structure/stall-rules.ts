/** What a host stall can explain, for each kind of violation. The run and the checker share it. */

import { isOperatorOwned } from '../../model/kube/pod.ts';
import type { Violation } from '../../model/verdict/violation.ts';
import { type CheckViolation, isLasting, type WorldState } from '../../topology/state.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** What the set-up has that may end a violation. */
export interface Repairers {
  /** An operator, a Job or a script, which a stall delays. Null when the report does not say. */
  readonly hasAutomation: boolean | null;
  readonly hasSentinels: boolean;
  /** Every address that the pod of a server or Sentinel has had. */
  readonly podIps: ReadonlySet<string>;
}

interface StallEffect {
  /** More time may end the violation, so stalls move its deadline. */
  readonly delaysCure: boolean;
  /** A timeout may bring the violation about, so a stall may explain a relapse. */
  readonly mayCause: boolean;
}

/** The set-up, with all violations of the same instant. */
type Circumstances = Repairers & { readonly all: readonly CheckViolation[] };
type Kind = Violation['kind'];
type Rule<K extends Kind> =
  StallEffect | ((violation: Violation & { kind: K }, circumstances: Circumstances) => StallEffect);

/** A step of a recovery, or the result of a false failure detection. */
const transient: StallEffect = { delaysCure: true, mayCause: true };
/** A server is wrong about itself, and has been since its start. */
const wrongIdentity: StallEffect = { delaysCure: false, mayCause: false };

const rules: { readonly [K in Kind]: Rule<K> } = {
  'pods-unlisted': transient,
  'pod-missing': transient,
  'pod-not-ready': transient,
  'never-seen': transient,
  'not-looked-at': transient,
  unreadable: transient,
  unreachable: transient,
  'no-answer': transient,

  'no-own-line': wrongIdentity,
  'own-address': wrongIdentity,
  'no-node-id': wrongIdentity,
  'other-node': wrongIdentity,
  'node-twice': wrongIdentity,
  // A peer that has the wrong address which a server still announces is up to date.
  'peer-address': ({ address }, { all }) => ({
    delaysCure: true,
    mayCause: !all.some(({ violation: one }) => one.kind === 'own-address' && one.own === address),
  }),
  'clients-astray': transient,
  'slots-claimed-twice': transient,
  'slots-unclaimed': transient,
  'slots-unknown': transient,
  'slots-elsewhere': transient,
  'cluster-state': transient,
  'node-count': transient,
  'peer-flags': transient,
  'two-roles': transient,
  'pods-disagree': transient,
  unreplicated: whileNodesAreLeft,
  'listed-replica-only': transient,
  'unlisted-replica': transient,
  'follows-nobody': transient,
  'dials-elsewhere': transient,
  'no-slots-owned': transient,
  'lonely-slots': transient,

  'too-few-replicas': whileNodesAreLeft,
  // A replica dials a deleted pod's address until somebody gives it another, as a Sentinel does.
  'link-down': ({ master, astray }, circumstances) => {
    const isDead = astray && typeof master === 'string' && wasOfPod(master, circumstances);
    const mayEnd = !isDead || circumstances.hasSentinels || mayBeRepaired(circumstances);
    return { delaysCure: mayEnd, mayCause: mayEnd };
  },
  'follows-no-master': transient,

  'sentinel-unseen': transient,
  'no-master': transient,
  'too-many-masters': transient,
  'too-few-masters': transient,
  'lonely-master': transient,
  'follows-itself': transient,
  'follows-stranger': transient,
  'follows-unnamed': transient,
  'sentinels-disagree': transient,
  'named-astray': ({ by = [] }, circumstances) => ({
    delaysCure: !by.some((one) => isCutOff(one, circumstances)) || mayBeRepaired(circumstances),
    mayCause: true,
  }),
  'named-replica': transient,
  'knows-no-master': transient,
  'no-sentinel-knows': transient,
  'master-flags': transient,
  'below-quorum': transient,
  'same-sentinel-id': transient,
  tilt: transient,
  // A peer's hello may replace an entry, but only a reset removes a surplus one. A probe that timed
  // out may restart a Sentinel, which then leaves such an entry.
  'sentinel-count': ({ sentinel, knows, there }, circumstances) => ({
    delaysCure:
      (knows <= there && !isCutOff(sentinel, circumstances)) || mayBeRepaired(circumstances),
    mayCause: true,
  }),
  'replica-count': transient,
  // Only a reset removes a duplicate either, and a needless failover may add one.
  'listed-twice': (_, { hasAutomation }) => ({
    delaysCure: hasAutomation === true,
    mayCause: true,
  }),
  'service-astray': transient,
};

/** A replaced master claims its slots for a moment, and is then a node that is left. */
function whileNodesAreLeft(
  { lacksNodes }: { readonly lacksNodes?: true },
  { all }: Circumstances,
): StallEffect {
  const isLeft =
    !lacksNodes || all.some(({ violation }) => violation.kind === 'slots-claimed-twice');
  return { delaysCure: isLeft, mayCause: isLeft };
}

function wasOfPod(address: string, { podIps }: Repairers): boolean {
  return podIps.has(address.slice(0, address.lastIndexOf(':')));
}

/**
 * Whether no hello can reach a Sentinel: it knows only a deleted master, and its peers look for it
 * at a deleted pod's address.
 */
function isCutOff(sentinel: string, circumstances: Circumstances): boolean {
  const lists = circumstances.all.flatMap(({ violation: one }) =>
    one.kind === 'sentinel-count' || one.kind === 'replica-count'
      ? { ...one, hasDeleted: one.astray?.some((address) => wasOfPod(address, circumstances)) }
      : [],
  );
  const empty = lists.filter((one) => one.sentinel === sentinel && one.knows === 0);
  return (
    empty.some(({ kind }) => kind === 'sentinel-count') &&
    empty.some(({ kind, hasDeleted }) => kind === 'replica-count' && hasDeleted) &&
    lists.some(({ kind, hasDeleted }) => kind === 'sentinel-count' && hasDeleted)
  );
}

/** A pod whose servers do not run yet may have a start script at work, or get its old address. */
function mayBeRepaired({ hasAutomation, all }: Circumstances): boolean {
  const isStarting = ({ code, violation }: CheckViolation) =>
    code === 'pod-down' || (violation.kind === 'unreachable' && violation.error === 'ECONNREFUSED');
  return hasAutomation !== false || all.some(isStarting);
}

const unknownRepairers: Repairers = { hasAutomation: null, hasSentinels: true, podIps: new Set() };

/** What a stall can do to one of `all`, the violations of an instant. */
export function stallEffectOn(
  { violation }: CheckViolation,
  all: readonly CheckViolation[],
  repairers: Repairers = unknownRepairers,
): StallEffect {
  const rule = rules[violation.kind] as Rule<Kind>;
  return typeof rule === 'function' ? rule(violation, { ...repairers, all }) : rule;
}

export function isWrongIdentity({ violation }: CheckViolation): boolean {
  return rules[violation.kind] === wrongIdentity;
}

type Evidence = Pick<RunIndex, 'plan' | 'events'>;

export function repairersOf(run: Evidence, world: WorldState): Repairers {
  const declared = ofKind(run.events, 'places').map(({ declared }) => declared?.mayRepair);
  const isKnown = declared.length > 0 && !declared.includes(undefined);
  const pods = ofKind(run.events, 'pod').filter(({ part }) => ['redis', 'sentinel'].includes(part));
  return {
    hasAutomation: isKnown ? declared.includes(true) || hasOutsideHelp(run, world) : null,
    hasSentinels: ofKind(run.events, 'view').some(({ view }) => view.kind === 'sentinel'),
    podIps: new Set(pods.flatMap(({ pod }) => pod.ips)),
  };
}

/** Whether an operator, a Job or another program outside the servers' pods may change a server. */
export function hasOutsideHelp({ plan }: Pick<Evidence, 'plan'>, { pods }: WorldState): boolean {
  if (plan.setup.existing || plan.setup.steps) return true;
  return [...pods.values()].some(({ part, pod }) =>
    part === 'other' ? isLasting(pod) : isOperatorOwned(pod.owner),
  );
}
