/** `routes-kept`: a client fails if its routes lose what they could do, for good or for too long. */

import {
  type ClientChange,
  isLintedUpgrade,
  routeChanges,
  sameRoute,
  seenAtMaster,
} from '../../expectations/route-changes.ts';
import {
  policyDoubt,
  type TriedClient,
  type TriedRoute,
  unjudgedPart,
  works,
} from '../../model/application/routes.ts';
import { workloadNameOf } from '../../model/application/workload.ts';
import type { RunEvent } from '../../model/event.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { CheckExemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { WorldState } from '../../topology/state.ts';
import { during, ofKind } from '../run-index.ts';
import type { ApplicationEvidence } from './judge-applications.ts';
import { lateRoutes } from './late-routes.ts';
import { type JudgedRoute, judgeRouteOutages, timedClients } from './route-outages.ts';

const id = 'routes-kept';

/** Undefined when the run did not try them then. */
export function triedClients(
  events: readonly RunEvent[],
  faultId: string | null = null,
): readonly TriedClient[] | undefined {
  return ofKind(events, 'routes').find((one) => one.faultId === faultId)?.clients;
}

export interface JudgedRoutes {
  readonly findings: readonly Finding[];
  readonly exemptions: readonly CheckExemption[];
  readonly outages: readonly FaultOutages[];
}

export interface FaultOutages {
  readonly faultId: string;
  readonly clients: readonly TriedClient[];
  readonly routes: readonly JudgedRoute[];
}

/** @param ofLines the findings of the event lines, which show a worker that polls of connections miss */
export function judgeRoutes(
  { run, perFault }: ApplicationEvidence,
  ofLines: readonly Finding[] = [],
): JudgedRoutes {
  const before = triedClients(run.events) ?? [];
  const findings: Finding[] = [];
  const exemptions: CheckExemption[] = [];
  let lost: readonly string[] = [];
  const outages: FaultOutages[] = [];
  for (const account of perFault) {
    const { fault } = account;
    const routes = judgeRouteOutages(run, account);
    outages.push({ faultId: fault.id, clients: timedClients(run, fault), routes });
    // Without a recovery there is no try, and Redis's own checks have the reason.
    const after = triedClients(run.events, fault.id);
    if (!after) continue;
    const atMaster = seenAtMaster(during(ofKind(run.events, 'connections-recovered'), fault));
    const working = [
      ...workloadsUnderLoad(run.events, fault.before),
      ...ofLines
        .filter((one) => one.id === 'work-resumes' && one.faultId === fault.id)
        .flatMap(({ verdict, subjects = [] }) => (verdict === 'pass' ? subjects : []))
        .map(({ name }) => name),
    ];
    const isLinted = isLintedUpgrade(run.plan);
    const isUpgraded = ofKind(run.events, 'rollout').some(
      ({ atUs, refusal }) => refusal === null && atUs <= fault.endUs,
    );
    const how = { working, atMaster, isLinted, isFresh: false, isUpgraded };
    const all = routeChanges(before, after, how);
    // A loss counts against the fault that caused it.
    const changes = all.filter((one) => one.result !== 'lost' || !lost.includes(one.workload));
    lost = all.flatMap(({ workload, result }) => (result === 'lost' ? workload : []));
    const hasFallen = (workload: string, route: TriedRoute): boolean =>
      all.some((one) => one.workload === workload && sameRoute(route, { routes: one.fallen }));
    const late = lateRoutes(run, { fault, routes, inTime: working, hasFallen });
    const kept = routesFinding(changes, 'after the recovery');
    const found = [kept?.verdict === 'pass' && late.finding ? null : kept, late.finding];
    for (const [at, one] of found.filter((one) => one !== null).entries())
      findings.push({ ...one, faultId: fault.id, ...(at === 0 && { risks: late.risks }) });
    exemptions.push(...late.exemptions);
    for (const change of changes) {
      const { workload: name, result } = change;
      const subject = { kind: 'workload', name } as const;
      const reason = result === 'kept' && policyDoubt(change.route);
      if (reason)
        exemptions.push({ type: 'route-policy', reason, check: id, subject, faultId: fault.id });
      // `app-survives` judges a deployed client whose route tells nothing.
      if (result !== 'excused' && after.some((one) => one.workload === name && one.isDeployed))
        continue;
      const exemption = exemptionOf(change);
      if (exemption) exemptions.push({ ...exemption, check: id, subject, faultId: fault.id });
    }
  }
  return { findings, exemptions, outages };
}

/** The load's own checks see whether these work. */
function workloadsUnderLoad(
  events: readonly RunEvent[],
  { pods, endpoints }: WorldState,
): string[] {
  const listed = ofKind(events, 'app').flatMap(({ service }) => endpoints.get(service) ?? []);
  return [...pods.values()].flatMap(({ pod }) =>
    pod.ips.some((ip) => listed.includes(ip)) ? workloadNameOf(pod) : [],
  );
}

function exemptionOf({
  result,
  route,
  excuse,
}: ClientChange): Pick<CheckExemption, 'type' | 'reason'> | null {
  if (excuse) return { type: 'route-excused', reason: excuse };
  if (result === 'unjudged') {
    const why = route.counts ? route.text : 'the app may not use it';
    return { type: 'route-unknown', reason: `${route.name}: ${why}` };
  }
  const doubt = result === 'kept' && unjudgedPart(route);
  return doubt ? { type: 'route-login', reason: `only ${doubt}` } : null;
}

export function routeText(workload: string, { name, text }: TriedRoute): string {
  return `${name} of ${workload}: ${text}`;
}

/** Null when no client could be judged. */
export function routesFinding(changes: readonly ClientChange[], when: string): Finding | null {
  const { lost, unobserved, kept } = Object.groupBy(changes, ({ result }) => result);
  const deciding = lost ?? unobserved ?? kept ?? [];
  const [first] = deciding;
  if (!first) return null;
  const { workload, route } = first;
  const who = deciding.length > 1 ? `${workload} and ${deciding.length - 1} more` : workload;
  const common = {
    id,
    expected: checkTraits[id].passesWhen,
    evidence: shortened(deciding.map((one) => routeText(one.workload, one.route))),
    subjects: deciding.map((one) => ({ kind: 'workload' as const, name: one.workload })),
  } as const;
  if (lost) {
    const loss = `${who} could no longer ${works(route) ? 'write to' : 'use'} Redis ${when}`;
    return {
      ...common,
      verdict: 'fail',
      headline: loss,
      observed: `${loss}, by ${route.name}: ${route.text}`,
      symptoms: [{ kind: 'route-lost', workload, outcome: route.outcome, place: route.place }],
    };
  }
  if (!unobserved)
    return { ...common, verdict: 'pass', observed: `${who} still reached Redis ${when}` };
  const observed = `the route of ${who} was not observed: ${route.text}`;
  return { ...common, verdict: 'inconclusive', doubt: 'unobserved', observed };
}
