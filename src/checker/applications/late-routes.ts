/** Decides which clients the routes' outages fail, with the exceptions that hold for a lost route. */

import { routeChanges, seenAtMaster } from '../../expectations/route-changes.ts';
import { gapMarginMs, type RouteGap, withRoutesOut } from '../../expectations/route-gaps.ts';
import { connectedPods } from '../../model/application/connections.ts';
import { isForWrites, type TriedRoute } from '../../model/application/routes.ts';
import { formatMs, lengthMs, type Span } from '../../model/duration.ts';
import { quantity } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { CheckExemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { applyEvidenceSteps } from '../guards/evidence-steps.ts';
import { stalledMs } from '../guards/host-stalls.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { hangOf, type JudgedRoute, timedClients } from './route-outages.ts';

const id = 'routes-kept';

interface LateRoutes {
  /** A failure or a doubt; null if no client was late. */
  readonly finding: Finding | null;
  readonly exemptions: readonly CheckExemption[];
  readonly risks: NonNullable<Finding['risks']>;
}

interface Circumstances {
  readonly fault: IndexedFault;
  readonly routes: readonly JudgedRoute[];
  /** The workloads whose own outage another check has found to be within the budget. */
  readonly inTime: readonly string[];
  /** Whether a route stayed lost after the recovery, which is reported as that. */
  readonly hasFallen: (workload: string, route: TriedRoute) => boolean;
}

export function lateRoutes(run: RunIndex, circumstances: Circumstances): LateRoutes {
  const { fault, routes, inTime, hasFallen } = circumstances;
  const clients = timedClients(run, fault);
  const judgedOf = ({ timing }: TriedRoute) => routes.find((one) => one.timing.id === timing?.id);
  // A route that an earlier fault took has no outage now, and must excuse no other.
  const gone = clients.flatMap(({ workload, routes: own }) =>
    own.flatMap((route) => (route.timing && hasFallen(workload, route) ? route.timing.id : [])),
  );
  /** The clients that cannot do without the routes that fit, each with such a route. */
  const dependingOn = (fits: (route: JudgedRoute) => unknown) => {
    const out = routes.filter((one) => one.overrun || fits(one)).map(({ timing }) => timing.id);
    const how = { working: inTime, isLinted: false, isFresh: false };
    return routeChanges(clients, withRoutesOut(clients, [...out, ...gone]), how).flatMap(
      (change) => {
        const { workload, result, fallen } = change;
        return fallen
          .filter((route) => route.counts && result !== 'kept' && !hasFallen(workload, route))
          .flatMap((route) => {
            const judged = judgedOf(route);
            return judged && fits(judged) ? { ...change, route, judged } : [];
          })
          .slice(0, 1);
      },
    );
  };
  const exemptions: CheckExemption[] = [];
  const exempt = (type: CheckExemption['type'], name: string, reason: string): [] => {
    const subject = { kind: 'workload', name } as const;
    exemptions.push({ type, reason, check: id, subject, faultId: fault.id });
    return [];
  };

  const failures = dependingOn(({ overrun }) => overrun).flatMap((late): Finding | [] => {
    const { workload, route, judged, excuse, result } = late;
    const { overrun, budgetMs } = judged;
    if (!overrun) return [];
    if (excuse) return exempt('route-excused', workload, excuse);
    if (result !== 'lost' || wasAtMaster(run, workload, overrun.proven, budgetMs ?? 0)) return [];
    const [{ gap }] = overrun.outages;
    const { fromUs, toUs } = overrun.proven;
    // The load was in time, so a stall set off no second failover and explains only its own length.
    const restMs = lengthMs(overrun.proven) - stalledMs(run, fromUs, toUs);
    const isBeyondStalls = restMs > (budgetMs ?? 0) + gapMarginMs(judged.timing);
    return {
      ...about(workload, judged),
      verdict: 'fail',
      headline: `${workload} could not write for ${gapText(gap)}, although the load could`,
      observed: lateText(workload, route, judged, gap),
      symptoms: [{ kind: 'route-lost', workload, outcome: 'late', place: route.place }],
      ...overrun.conditions,
      ...(isBeyondStalls && { dependsOnHost: [] }),
    };
  });
  const unseenOf = ({ doubts }: JudgedRoute) =>
    doubts.find(({ kind }) => kind === 'unobserved' || kind === 'imprecise');
  const doubts = dependingOn(unseenOf).flatMap((late): Finding | [] => {
    const { workload, route, judged, result } = late;
    const unseen = unseenOf(judged);
    if (!unseen || result !== 'lost') return [];
    const observed = `no write by ${route.name} of ${workload} was seen for ${gapText(unseen.outage.gap)}, but the observer did not try all that time`;
    return { ...about(workload, judged), verdict: 'inconclusive', doubt: unseen.doubt, observed };
  });
  for (const { workload, route, judged, result } of dependingOn(whyUntimed)) {
    const reason = `only the outage of its ${route.name}: ${whyUntimed(judged)}`;
    if (result === 'lost') exempt('route-untimed', workload, reason);
  }

  const risks = clients.flatMap((client) =>
    client.routes.flatMap((route): LateRoutes['risks'] => {
      const { workload: subject } = client;
      const judged = judgedOf(route);
      // A tool is known only by its image, so it may be an app that writes.
      const mayWrite = isForWrites({ ...client, isTool: false }, route);
      if (!judged || !mayWrite || hasFallen(subject, route)) return [];
      const [late] = judged.overrun?.outages ?? [];
      const hasFailed = failures.some(({ subjects }) => subjects?.[0]?.name === subject);
      if (late?.recovered && !hasFailed && route.timing?.pods?.length !== 1)
        return [{ id: 'route-late', subject, message: lateText(subject, route, judged, late.gap) }];
      const hang = hangOf(judged);
      if (!hang || client.isTool || inTime.includes(subject)) return [];
      const message = `a connection that was kept open by ${route.name} of ${subject} took no write for ${gapText(hang)} (${hang.error}), although new connections did`;
      return [{ id: 'hanging-connection', subject, message }];
    }),
  );
  // A failure that a stall explains must not hide one that stands.
  const standing = failures.filter((one) => applyEvidenceSteps(run, one).verdict === 'fail');
  return {
    finding: merged(standing.length > 0 ? standing : [...doubts, ...failures]),
    exemptions,
    risks,
  };
}

function about(name: string, { budgetMs }: JudgedRoute) {
  const expected = `new connections of ${name} can write again within ${formatMs(budgetMs ?? 0)}`;
  return { id, expected, evidence: [], subjects: [{ kind: 'workload', name }] } as const;
}

function merged(findings: readonly Finding[]): Finding | null {
  const [first, ...more] = findings;
  if (!first || more.length === 0) return first ?? null;
  return {
    ...first,
    observed: `${first.observed}; so it was for ${quantity(more.length, 'more client')}`,
    evidence: shortened(more.map(({ observed }) => observed)),
    subjects: findings.flatMap(({ subjects = [] }) => subjects),
  };
}

function whyUntimed({
  gaps,
  doubts,
  budgetMs,
  isLoadLate,
  outlastsRedis,
}: JudgedRoute): string | undefined {
  // A repeat of the fault may hit a pod on which the route does not depend.
  if (isLoadLate && outlastsRedis)
    return 'it was out longer than Redis, in a fault in which the load was late too';
  if (budgetMs === null) return undefined;
  if (gaps === null) return 'the observer was not served there just before the fault';
  return doubts.find((one) => one.kind === 'released')?.why;
}

/** A client that reached the new master within the budget, while its route did not, has another way. */
function wasAtMaster({ events }: RunIndex, workload: string, gap: Span, budgetMs: number): boolean {
  const looks = during(ofKind(events, 'connections-after'), {
    beginUs: gap.fromUs,
    endUs: gap.fromUs + 1000 * budgetMs,
  });
  // A connection from before the promotion was one for reading.
  const before = ofKind(events, 'connections-before').find(
    (one) => one.faultId === looks[0]?.faultId,
  );
  const known = before?.servers.filter((one) => connectedPods(one, workload) > 0) ?? [];
  const fresh = looks.filter(({ server }) =>
    known.every(({ pod, role }) => pod !== server.pod || role === 'sentinel'),
  );
  return seenAtMaster(fresh).includes(workload);
}

function gapText(gap: RouteGap): string {
  return `${gap.recovered ? '' : 'at least '}${formatMs(lengthMs(gap))}`;
}

function lateText(
  workload: string,
  { name, service }: TriedRoute,
  { budgetMs }: JudgedRoute,
  gap: RouteGap,
): string {
  return `new connections by ${name} of ${workload} could not write through Service ${service} for ${gapText(gap)} (budget ${formatMs(budgetMs ?? 0)}, last error ${gap.error}), although the load could`;
}
