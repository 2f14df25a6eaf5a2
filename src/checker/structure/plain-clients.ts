import { formatMs, momentText } from '../../model/duration.ts';
import { quantity, wasOrWere } from '../../model/text/quantity.ts';
import type { Exemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { fencedAfterMs } from '../data/fence.ts';
import { stalledDuring, stalledMs } from '../guards/host-stalls.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import {
  type Answers,
  answeringEndpoints,
  countOf,
  type Endpoint,
  plainAnswers,
  sinceReplaced,
} from './client-answers.ts';
import { type EndpointResult, mergeResult } from './endpoint-result.ts';

/** This many new connections after the recovery must reach the master. */
const minConnections = 20;
/** A Service's rules and a proxy's checks follow the servers a moment later, µs. */
const routingLagUs = 3_000_000;
/** A few writes that were under way at the takeover prove nothing; more than this many do. */
const minStrayWrites = 3;
const graceMs = 2000;
/**
 * Events this close together may have happened at the same time, because there are two clocks and
 * ten polls a second, µs.
 */
const clockSlackUs = 1_000_000;
/** The default of `min-replicas-max-lag`, used when it could not be read (redis.conf), ms. */
const defaultMaxLagMs = 10_000;

/**
 * Adds the results of plain clients that know only an address which leads to the master. After the
 * recovery, each new connection must reach the present master, and a replaced master must not go on
 * acknowledging writes, because it loses them when it learns of its replacement. An address that
 * did not lead only to the master before the fault is judged only if it is the load's.
 */
export function withPlainClients(
  run: RunIndex,
  fault: IndexedFault,
  healthyFromUs: number | null,
  findings: readonly Finding[],
): readonly Finding[] {
  const allAnswers = plainAnswers(run);
  if (allAnswers.length === 0) return findings;
  const byAddress = Map.groupBy(allAnswers, ({ address }) => address);
  const endpoints = answeringEndpoints(run, fault);
  const judge = (endpoint: Endpoint) => judgeEndpoint(run, fault, healthyFromUs, endpoint);
  const results = [
    ...endpoints.filter(({ ledOnlyToMaster }) => ledOnlyToMaster).map(judge),
    ...balancedLoad(run, endpoints, judge),
  ];
  const silent = [...byAddress].flatMap(([address, all]) => {
    const before = all.filter(({ atUs }) => atUs <= fault.beginUs);
    const [first] = before;
    return first && before.every(({ server }) => server === null)
      ? [{ address, error: first.error }]
      : [];
  });
  return results
    .reduce(mergeResult, findings)
    .map((finding) => withUnansweredNote(finding, silent));
}

/**
 * Describes an address that only lacks more connections for a pass; null without one. An address
 * that serves nobody on a calm machine would gain nothing from more.
 */
export function connectionShortfall(
  run: RunIndex,
  fault: IndexedFault,
  healthyFromUs: number,
): string | null {
  const results = answeringEndpoints(run, fault)
    .filter(({ ledOnlyToMaster }) => ledOnlyToMaster)
    .map((endpoint) => judgeEndpoint(run, fault, healthyFromUs, endpoint));
  if (results.some(({ verdict }) => verdict === 'fail')) return null;
  return results.find(({ needsMore }) => needsMore)?.observed ?? null;
}

/**
 * The load's proxy, if it led to replicas both before the fault and after the recovery. The built-in
 * app hides that, because it reconnects until it has the master. A proxy that the run chose by
 * itself may be meant for reads, so only one that the user named fails.
 */
function balancedLoad(
  run: RunIndex,
  endpoints: readonly Endpoint[],
  judge: (endpoint: Endpoint) => EndpointResult,
): readonly EndpointResult[] {
  const { service, isProxy } = ofKind(run.events, 'service-clients')[0] ?? {};
  return endpoints
    .filter(({ address, ledOnlyToMaster }) => !ledOnlyToMaster && address.startsWith(`${service}:`))
    .map(judge)
    .filter(({ verdict }) => verdict === 'fail')
    .map((result) => {
      if (!isProxy) return result;
      const observed = `${result.observed}. It led to replicas before the fault too, where writes fail. Let the proxy choose only the master, or pass --topology sentinel if it is only for reads`;
      return { ...result, verdict: 'inconclusive', observed, symptoms: [] };
    });
}

/**
 * Adds a note on addresses at which no server answered before the fault, such as a proxy that does
 * not find the servers: their clients' recovery could not be tested.
 */
function withUnansweredNote(
  finding: Finding,
  silent: readonly { readonly address: string; readonly error: string | null }[],
): Finding {
  const [first] = silent;
  if (finding.id !== 'single-master' || finding.verdict !== 'pass' || !first) return finding;
  const note = `no server answered at ${first.address} before the fault (${first.error ?? 'no answer'}), so the run does not show whether its clients find the new master`;
  const exemptions = silent.map(
    ({ address }): Exemption => ({
      type: 'no-baseline',
      subject: { kind: 'address', name: address },
      reason: 'no server answered there before the fault',
    }),
  );
  return {
    ...finding,
    exemptions,
    note: finding.note === undefined ? note : `${finding.note}; ${note}`,
  };
}

function judgeEndpoint(
  run: RunIndex,
  fault: IndexedFault,
  healthyFromUs: number | null,
  endpoint: Endpoint,
): EndpointResult & { readonly needsMore?: boolean } {
  const { address, term, during } = endpoint;
  const result = (
    id: EndpointResult['id'],
    verdict: EndpointResult['verdict'],
    observed: string,
    symptoms: EndpointResult['symptoms'] = [],
  ): EndpointResult => ({ id, verdict, observed, symptoms, faultId: fault.id });
  for (const stays of [false, true]) {
    const lost = writesToOldMaster(run, fault, endpoint, stays);
    if (lost === null) continue;
    const who = stays ? 'a client that stayed connected' : 'new connections';
    const text = `${who} at ${address}: ${lost.text} after ${term.pod} had taken over; such writes are lost`;
    const id = stays ? 'single-master' : 'endpoint-follows-master';
    if (!lost.sure) return result(id, 'inconclusive', text);
    return result(id, 'fail', text, [{ kind: 'wrote-to-old-master', stays, ...lost.last }]);
  }
  const id = 'endpoint-follows-master';
  if (healthyFromUs === null)
    return result(id, 'pass', `${address} was not asked after a recovery`);
  // Another server may have taken over since.
  const settledUs = Math.max(healthyFromUs, term.sinceUs) + routingLagUs;
  const after = during.filter(({ atUs, forUs }) => atUs - forUs > settledUs);
  const elsewhere = after.filter(({ server }) => server !== null && server !== term.now);
  const misrouted = countOf(elsewhere);
  const [first] = elsewhere;
  if (first && misrouted >= minStrayWrites) {
    const pod = term.pods.get(first.server ?? '') ?? first.server;
    const who = first.stays ? 'a client that stayed connected to' : 'new connections to';
    const text = `${who} ${address} reached ${pod} ${misrouted} times after the recovery (${first.error ?? 'acknowledged'}), and ${term.pod} is the master`;
    return result(id, 'fail', text, [{ kind: 'routed-to-non-master', stays: first.stays }]);
  }
  const served = after.filter(({ error }) => error === null || !endpoint.tookWrites);
  const reached = countOf(served.filter(({ stays, server }) => !stays && server === term.now));
  if (reached < minConnections) {
    const text = `only ${quantity(reached, 'new connection')} to ${address} ${wasOrWere(reached)} served after the recovery, ${minConnections} are needed`;
    const needsMore =
      reached > 0 ||
      after.every(({ stays }) => stays) ||
      stalledDuring(run, settledUs, fault.endUs);
    return {
      ...result(id, 'inconclusive', text),
      needsMore,
      ...(needsMore && { doubt: 'unobserved' }),
    };
  }
  const text = `${quantity(reached, 'new connection')} to ${address} after the recovery, all to ${term.pod}`;
  const messages = [
    ['stale-reads', refusedByOldMasterNote(endpoint)],
    ['slow-endpoint-switch', lateRoutingNote(run, endpoint)],
    ['hanging-connection', hangingClientNote(run, endpoint, served)],
  ] as const;
  const risks = messages.flatMap(([risk, message]) =>
    message === null ? [] : { id: risk, message },
  );
  return { ...result(id, 'pass', text), risks };
}

/**
 * A replaced server went on acknowledging writes; `sure` means that a busy machine does not explain
 * it.
 */
interface StaleWrites {
  readonly last: { readonly runId: string | null; readonly atUs: number };
  readonly text: string;
  readonly sure: boolean;
}

/**
 * How long a replaced server went on acknowledging writes. Null when it did not, or no longer than
 * `min-replicas-max-lag` allows a master without replicas. That is the server's own doing, so a
 * busy machine is no excuse for it. A proxy or Service that leads clients there may be late on such
 * a machine, but not after Sentinel itself has demoted the server.
 */
function writesToOldMaster(
  run: RunIndex,
  fault: IndexedFault,
  endpoint: Endpoint,
  stays: boolean,
): StaleWrites | null {
  const written = sinceReplaced(endpoint, stays).filter(({ error }) => error === null);
  const { sinceUs, pods, demoted } = endpoint.term;
  const fromUs = Math.max(sinceUs, Math.min(...written.map(({ atUs, forUs }) => atUs - forUs)));
  const last = written.at(-1);
  if (!last || countOf(written) < minStrayWrites) return null;
  const ms = (last.atUs - fromUs) / 1000;
  const limitMs = fencedMs(run, fault) + graceMs;
  if (ms <= limitMs) return null;
  const pod = pods.get(last.server ?? '') ?? last.server;
  const toTheEnd = last.atUs > (demoted.get(last.server ?? '') ?? fault.endUs) - clockSlackUs;
  return {
    text: `${pod} acknowledged writes for ${formatMs(ms)} from ${momentText(fromUs)} on`,
    last: { runId: last.server, atUs: last.atUs },
    sure: stays || toTheEnd || ms - stalledMs(run, fromUs, last.atUs) > limitMs,
  };
}

/**
 * How long the victim goes on taking writes without a replica, ms; 0 where it takes them for ever.
 */
function fencedMs(run: RunIndex, fault: IndexedFault): number {
  const victims = fault.targets.map(({ uid }) => uid);
  const configuredMs = fencedAfterMs(run, fault, victims);
  return configuredMs === null ? 0 : (configuredMs ?? defaultMaxLagMs);
}

/**
 * New connections that reached a replaced server which took no writes. They may read old data
 * there.
 */
function refusedByOldMasterNote(endpoint: Endpoint): string | null {
  const refused = sinceReplaced(endpoint, false).filter(({ error }) => error !== null);
  const count = countOf(refused);
  const [first] = refused;
  if (!first || count < minStrayWrites) return null;
  const pod = endpoint.term.pods.get(first.server ?? '') ?? first.server;
  return `${quantity(count, 'new connection')} to ${endpoint.address} reached ${pod} after ${endpoint.term.pod} had taken over. It took no writes (${first.error}), but clients that read there may get old data`;
}

/**
 * A connection to a server that vanished stays open until TCP gives up. Only the client can end it
 * sooner, so this is a warning and no verdict on the set-up.
 */
function hangingClientNote(
  run: RunIndex,
  { address }: Endpoint,
  served: readonly Answers[],
): string | null {
  const stayed = (series: Answers) => series.stays && series.address === address;
  if (served.some(stayed) || !plainAnswers(run).some(stayed)) return null;
  return `a client that stayed connected to ${address} was not served again after the recovery: give clients a timeout after which they reconnect`;
}

/** An address that leads to the new master later than this is worth a warning, ms. */
const lateMs = 5000;

/** For how long clients that know only this address were without a master although there was one. */
function lateRoutingNote(run: RunIndex, { address, term, during }: Endpoint): string | null {
  if (term.before === term.now) return null;
  const first = during.find(
    ({ stays, server, error }) => !stays && server === term.now && error === null,
  );
  if (!first) return null;
  const routedUs = first.atUs - first.forUs;
  const ms = (routedUs - term.sinceUs) / 1000;
  if (ms - stalledMs(run, term.sinceUs, routedUs) <= lateMs) return null;
  return `${address} led to ${term.pod} only ${formatMs(ms)} after that had taken over: clients that use only this address could not write meanwhile`;
}
