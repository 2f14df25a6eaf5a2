import { isShipped } from '../../model/plan.ts';
import { quantity } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import {
  livePods,
  liveServerPods,
  podUidOf,
  serverName,
  type WorldState,
} from '../../topology/state.ts';
import { spanAt } from '../guards/gaps.ts';
import {
  concurrentFaults,
  type EventOf,
  type IndexedFault,
  isExisting,
  isFirstOfGroup,
  ofKind,
  type RunIndex,
  worldAt,
} from '../run-index.ts';

/** The shipped topologies that have a password. */
const shippedWithPassword: readonly RunIndex['topologyName'][] = [
  'cluster-auth',
  'cluster-hardened',
  'sentinel',
  'sentinel-claims',
  'sentinel-handover',
  'sentinel-hardened',
];

type Refusal = EventOf<'refusal'>;

/**
 * `auth-enforced`: before, during and after each fault, every live server refuses clients without a
 * password, and plain connections where it uses TLS. It is inconclusive when a server was not asked
 * (population.ts).
 */
export function authFinding(run: RunIndex): Finding | null {
  const attempts = ofKind(run.events, 'refusal');
  const clients = [
    ...(hasPassword(run) || sentinelsHavePassword(run) ? ['a client without a password'] : []),
    ...(usesTls(run) ? ['a client without TLS at its TLS port'] : []),
  ].join(', and ');
  if (clients === '') return null;
  const accepted = attempts.filter(({ refused }) => !refused);
  const [first] = accepted;
  const lines = accepted.map(
    ({ pod, stage, answer, client }) =>
      `${pod} ${client === 'plain' ? 'answered a connection without TLS' : 'accepted a command without a password'} (${stage}): ${answer}`,
  );
  return {
    id: 'auth-enforced',
    verdict: lines.length > 0 ? 'fail' : attempts.length === 0 ? 'inconclusive' : 'pass',
    ...(first && {
      headline: `${first.pod} answered a client without ${first.client === 'plain' ? 'TLS' : 'a password'}`,
    }),
    expected: `every server refuses ${clients}, before, during and after a fault`,
    observed:
      lines[0] ??
      (attempts.length === 0
        ? 'no attempt was made'
        : `${quantity(attempts.length, 'attempt')}, ${attempts.length === 1 ? '' : 'all '}refused`),
    evidence: shortened(
      lines.length > 0
        ? lines
        : attempts.map(
            ({ pod, stage, answer, client }) =>
              `${pod} (${stage}${client === 'plain' ? ', without TLS' : ''}) answered ${answer}`,
          ),
    ),
  };
}

/**
 * Whether the data servers are known to have a password, or the run tried an unauthenticated
 * client. The Sentinels alone may have one.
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
function usesTls({ plan, topologyName }: RunIndex): boolean {
  return (plan.setup.tls ?? null) !== null || topologyName === 'cluster-tls';
}

/** The servers and stages of each fault for which there is no answer. */
export function missingRefusals(run: RunIndex): readonly string[] {
  if (isExisting(run)) {
    if (!hasPassword(run) && !usesTls(run)) return [];
    const asked = new Set(ofKind(run.events, 'refusal').map(({ uid }) => uid));
    return livePods(worldAt(run.events, run.endUs))
      .filter(({ uid }) => !asked.has(uid))
      .map(({ name }) => `whether ${name} refuses an unauthenticated client`);
  }
  return run.faults
    .filter(({ injectedUs }) => injectedUs !== null)
    .flatMap((fault) => [
      ...missingAttempts(run, fault, undefined),
      ...(usesTls(run) ? missingAttempts(run, fault, 'plain') : []),
    ]);
}

/** The servers that were not tried without a password or (`plain`) without TLS. */
function missingAttempts(
  run: RunIndex,
  fault: IndexedFault,
  client: Refusal['client'],
): readonly string[] {
  const attempts = ofKind(run.events, 'refusal').filter(
    // Old versions recorded no fault.
    (attempt) => attempt.client === client && (attempt.faultId ?? fault.id) === fault.id,
  );
  const includesDataServers = client === 'plain' || hasPassword(run);
  const serversOf = (world: WorldState) => [
    ...(includesDataServers ? livePods(world) : []),
    ...(client === 'plain' ? [] : protectedSentinels(run, world)),
  ];
  const wanted: Readonly<Record<Refusal['stage'], readonly Server[]>> = {
    // A group's servers are asked before its first fault, and those that return meanwhile after its last.
    before: fault.traits?.joint && !isFirstOfGroup(run, fault) ? [] : serversOf(fault.before),
    during: includesDataServers ? bystanders(run, fault) : [],
    after: serversOf(fault.after),
  };
  const without = client === 'plain' ? 'TLS' : 'a password';
  return (['before', 'during', 'after'] as const).flatMap((stage) =>
    wanted[stage]
      .filter(({ uid, name }) => {
        // Old versions recorded no uid.
        const isOfServer = (attempt: Refusal) =>
          attempt.pod === name && (attempt.uid ?? uid) === uid;
        return !attempts.some((attempt) => attempt.stage === stage && isOfServer(attempt));
      })
      .map(({ name }) => `whether ${name} refuses a client without ${without} (${stage})`),
  );
}

interface Server {
  readonly uid: string;
  readonly name: string;
}

/** Whether the Sentinels are known to have a password. Old versions did not try them. */
function sentinelsHavePassword({ plan: { setup }, topologyName }: RunIndex): boolean {
  const { sentinelAuth } = setup;
  const shipped =
    isShipped(setup) &&
    sentinelAuth === null &&
    ['sentinel', 'sentinel-claims', 'sentinel-handover', 'sentinel-hardened'].includes(
      topologyName,
    );
  return shipped || (sentinelAuth ?? null) !== null;
}

function protectedSentinels(run: RunIndex, world: WorldState): readonly Server[] {
  if (!sentinelsHavePassword(run)) return [];
  return liveServerPods(world).flatMap(({ uid, name }) =>
    [...world.sentinels.keys()]
      .filter((id) => podUidOf(id) === uid)
      .map((id) => ({ uid: id, name: serverName({ uid, name }, id) })),
  );
}

/**
 * The servers that the fault did not target and that stayed up, so they could be tried during it.
 */
function bystanders(run: RunIndex, fault: IndexedFault) {
  const { gaps } = run;
  const survivors = new Set(livePods(fault.after).map(({ uid }) => uid));
  const victims = concurrentFaults(run, fault).flatMap(({ targets }) => targets);
  const targets = new Set(victims.map(({ uid }) => uid));
  return livePods(fault.before).filter(
    ({ uid }) =>
      survivors.has(uid) &&
      !targets.has(uid) &&
      spanAt(gaps?.servers.get(uid) ?? [], fault.injectedUs ?? 0) === null,
  );
}
