import type { Finding } from '../../model/finding.ts';
import { isShipped } from '../../model/plan.ts';
import {
  livePods,
  liveServerPods,
  podUidOf,
  serverName,
  type WorldState,
} from '../../topology/state.ts';
import { shortened } from '../evidence.ts';
import { spanAt } from '../guards/coverage.ts';
import {
  concurrentFaults,
  type EventOf,
  type IndexedFault,
  isExisting,
  ofKind,
  type RunIndex,
  worldAt,
} from '../run-index.ts';

/** The shipped topologies that have a password. */
const shippedWithPassword: readonly RunIndex['topologyName'][] = [
  'cluster-auth',
  'sentinel',
  'sentinel-claims',
];

type Refusal = EventOf<'refusal'>;

/**
 * `auth-enforced`: before, during and after each fault, every live server refuses clients without a
 * password, and plain connections where it uses TLS. It is undecided when a server was not asked
 * (population.ts).
 */
export function authFinding(run: RunIndex): Finding | null {
  const tries = ofKind(run.events, 'refusal');
  const strangers = [
    ...(hasPassword(run) || guardsSentinels(run) ? ['a client without a password'] : []),
    ...(speaksTls(run) ? ['a client without TLS at its TLS port'] : []),
  ].join(', and ');
  if (strangers === '') return null;
  const open = tries.filter(({ refused }) => !refused);
  const lines = open.map(
    ({ pod, stage, answer, client }) =>
      `${pod} ${client === 'plain' ? 'answered a connection without TLS' : 'accepted a command without a password'} (${stage}): ${answer}`,
  );
  return {
    id: 'auth-enforced',
    verdict: lines.length > 0 ? 'fail' : tries.length === 0 ? 'inconclusive' : 'pass',
    expected: `every server refuses ${strangers}, before, during and after a fault`,
    observed:
      lines[0] ?? (tries.length === 0 ? 'nobody tried' : `${tries.length} attempts, all refused`),
    evidence: shortened(
      lines.length > 0
        ? lines
        : tries.map(
            ({ pod, stage, answer, client }) =>
              `${pod} (${stage}${client === 'plain' ? ', in plain' : ''}) answered ${answer}`,
          ),
    ),
  };
}

/**
 * Whether the data servers are known to have a password, or somebody tried to get in without one.
 * The Sentinels may have one alone.
 */
export function hasPassword(run: RunIndex): boolean {
  const { setup } = run.plan;
  const shipped = isShipped(setup) && shippedWithPassword.includes(run.topologyName);
  return (
    shipped ||
    run.topologyName === 'cluster-auth' ||
    setup.auth !== null ||
    ofKind(run.events, 'refusal').some(
      ({ client, uid = '' }) => client === undefined && podUidOf(uid) === uid,
    )
  );
}

/** Whether the servers use TLS. */
function speaksTls({ plan, topologyName }: RunIndex): boolean {
  return (plan.setup.tls ?? null) !== null || topologyName === 'cluster-tls';
}

/** The servers and stages of each fault for which there is no answer. */
export function missingRefusals(run: RunIndex): readonly string[] {
  if (isExisting(run)) {
    if (!hasPassword(run) && !speaksTls(run)) return [];
    const asked = new Set(ofKind(run.events, 'refusal').map(({ uid }) => uid));
    return livePods(worldAt(run.events, run.endUs))
      .filter(({ uid }) => !asked.has(uid))
      .map(({ name }) => `whether ${name} refuses a stranger`);
  }
  return run.faults
    .filter(({ injectedUs }) => injectedUs !== null)
    .flatMap((fault) => [
      ...unasked(run, fault, undefined),
      ...(speaksTls(run) ? unasked(run, fault, 'plain') : []),
    ]);
}

/** Who was not asked, by clients without a password or (`plain`) without TLS. */
function unasked(run: RunIndex, fault: IndexedFault, client: Refusal['client']): readonly string[] {
  const tries = ofKind(run.events, 'refusal').filter(
    // Old versions recorded no fault.
    (one) => one.client === client && (one.faultId ?? fault.id) === fault.id,
  );
  const isAsked = client === 'plain' || hasPassword(run);
  const serversOf = (world: WorldState) => [
    ...(isAsked ? livePods(world) : []),
    ...(client === 'plain' ? [] : guarded(run, world)),
  ];
  const wanted: Readonly<Record<Refusal['stage'], readonly Server[]>> = {
    before: serversOf(fault.before),
    during: isAsked ? bystanders(run, fault) : [],
    after: serversOf(fault.after),
  };
  const without = client === 'plain' ? 'TLS' : 'a password';
  return (['before', 'during', 'after'] as const).flatMap((stage) =>
    wanted[stage]
      .filter(({ uid, name }) => {
        // Old versions recorded no uid.
        const isIt = (one: Refusal) => one.pod === name && (one.uid ?? uid) === uid;
        return !tries.some((one) => one.stage === stage && isIt(one));
      })
      .map(({ name }) => `whether ${name} refuses a client without ${without} (${stage})`),
  );
}

interface Server {
  readonly uid: string;
  readonly name: string;
}

/** Whether the Sentinels are known to have a password. Old versions did not try them. */
function guardsSentinels({ plan: { setup }, topologyName }: RunIndex): boolean {
  const { sentinelAuth } = setup;
  const shipped =
    isShipped(setup) &&
    sentinelAuth === null &&
    ['sentinel', 'sentinel-claims'].includes(topologyName);
  return shipped || (sentinelAuth ?? null) !== null;
}

function guarded(run: RunIndex, world: WorldState): readonly Server[] {
  if (!guardsSentinels(run)) return [];
  return liveServerPods(world).flatMap(({ uid, name }) =>
    [...world.sentinels.keys()]
      .filter((id) => podUidOf(id) === uid)
      .map((id) => ({ uid: id, name: serverName({ uid, name }, id) })),
  );
}

/**
 * The servers that the fault did not aim at and that stayed, so that they could be asked while it
 * lasted.
 */
function bystanders(run: RunIndex, fault: IndexedFault) {
  const { coverage: proof } = run;
  const stayed = new Set(livePods(fault.after).map(({ uid }) => uid));
  const struck = concurrentFaults(run, fault).flatMap(({ targets }) => targets);
  const targets = new Set(struck.map(({ uid }) => uid));
  return livePods(fault.before).filter(
    ({ uid }) =>
      stayed.has(uid) &&
      !targets.has(uid) &&
      spanAt(proof?.servers.get(uid) ?? [], fault.injectedUs ?? 0) === null,
  );
}
