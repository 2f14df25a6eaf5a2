import { traitsOf } from '../../../fault/catalogue.ts';
import type { Diagnostic } from '../../../model/verdict/finding.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { inWorkload } from '../../fixes/advice.ts';
import { inAppCode } from '../../fixes/shared-advice.ts';
import { ofKind } from '../../run-index.ts';
import { type Cause, has, hasFailed, relatedSymptoms, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { findWhatStops, ofServers, without } from '../declared.ts';

export const stoppedWithoutDns = {
  id: 'stopped-without-dns',
  checks: ['topology-converged', 'promotion', 'outage-within-budget'],
  shownBy: 'While DNS lookups timed out, a server exited with code 0, 137 or 143',
  explanation: 'A healthy server was stopped from outside while its DNS lookups timed out',
  matches: (symptoms, context) =>
    context.fault !== null &&
    traitsOf(context.fault).silencesDns === true &&
    has([...symptoms, ...relatedSymptoms(context)], 'others-killed'),
  fix: {
    summary: 'Check its liveness probe: it must dial 127.0.0.1, and look up no name',
    remedy: remedies.tolerantLiveness,
    at: ['server-liveness-probe', ...inWorkload],
  },
  narrow: without('livenessProbe', ofServers, findWhatStops),
} as const satisfies Cause;

export const clientGaveUp = {
  id: 'client-gave-up',
  checks: ['outage-within-budget', 'probe-recovers', 'work-resumes', 'app-survives'],
  suggestedBy:
    'The fault only refused the clients for a while, and the servers were healthy after it',
  toDecide: "read the client's log for its last command and error",
  explanation:
    'Redis accepted clients again after a long outage, but a pod of the app did not resume in time',
  matches: (symptoms, context) =>
    Boolean(context.fault && traitsOf(context.fault).refusesClients) &&
    context.frequentErrors.length === 0 &&
    // A pod that exits, or that Redis answers with an error, has not given up.
    symptomsOfKind(symptoms, 'workload-down').every(({ how }) => how === 'not-ready') &&
    !hasFailed(context, 'topology-converged'),
  fix: inAppCode(
    "Let the app's client reconnect without a limit and with short pauses, also when the app starts without Redis; or let the app exit, so that it is restarted",
  ),
} as const satisfies Cause;

export const appNeedsFastNetwork = {
  id: 'app-needs-fast-network',
  checks: ['outage-within-budget', 'probe-recovers', 'work-resumes'],
  shownBy: 'Requests failed under a mild network delay, and the servers stayed as they were',
  explanation:
    'Requests to the app failed or took too long while the replies of Redis were only late',
  matches: (_, { fault, promoted, findings }) =>
    fault !== null &&
    traitsOf(fault).delaysPackets === true &&
    !traitsOf(fault).refusesWrites &&
    !promoted &&
    findings.some(({ id, verdict }) => id === 'topology-converged' && verdict === 'pass'),
  fix: inAppCode(
    "Make fewer round trips for a request, with a pipeline or MGET, or raise the timeout that ended it: the app's own, a probe's timeout in the plan, or the load's --request-timeout",
  ),
} as const satisfies Cause;

/** A proxy without backends stays ready, so only its log shows what it lacks. */
export function proxyErrors({ declared, diagnosis }: CauseContext): readonly Diagnostic[] {
  const own = (diagnosis.repeats ?? []).filter(
    ({ workload }) => workload === declared?.proxy?.workload,
  );
  const lines = [...new Set(own.map(({ text }) => text))].slice(0, 3);
  return own[0]
    ? [{ kind: 'errors', summary: `proxy ${own[0].pod} repeated these errors`, lines }]
    : [];
}

const inProxy: NonNullable<Cause['narrow']> = ({ declared }, fix) =>
  declared?.proxy ? { ...fix, place: declared.proxy.place } : null;

/** The clients whose unchanged address of the proxy no longer led the observer to the master. */
function lostAtProxy(
  symptoms: readonly Symptom[],
  { declared, events = [], isUpgrade }: CauseContext,
): readonly string[] {
  const places = ofKind(events, 'routes')
    .flatMap(({ clients }) => clients.flatMap(({ routes }) => routes))
    .filter(({ service }) => !isUpgrade && service === declared?.proxy?.service)
    .map(({ place }) => JSON.stringify(place));
  return symptomsOfKind(symptoms, 'route-lost')
    .filter(({ outcome, place }) => outcome !== 'refused' && places.includes(JSON.stringify(place)))
    .map(({ workload }) => workload);
}

/** The user's own app may be to blame itself, unless the observer failed on its route too. */
function isLoadAtProxy(context: CauseContext): boolean {
  const lost = lostAtProxy(relatedSymptoms(context), context);
  return (
    context.throughProxy === true ||
    context.places.some(
      ({ anchor, workload }) =>
        anchor === 'app-workload' && lost.some((one) => one.endsWith(`/${workload}`)),
    )
  );
}

export const proxyNeedsDns = {
  id: 'proxy-needs-dns',
  checks: ['outage-within-budget'],
  shownBy:
    'The load went through a proxy whose DNS lookups timed out, and the master took every direct write meanwhile',
  explanation:
    "The master kept taking writes, but the proxy did not lead to it while the proxy's DNS lookups timed out",
  matches: (_, { fault, throughProxy, events = [], app }) =>
    fault !== null &&
    traitsOf(fault).silencesDns === true &&
    throughProxy === true &&
    app?.kind !== 'restarted' &&
    ofKind(events, 'probe').every(({ ok }) => ok),
  fix: {
    summary:
      "Let the proxy keep the master's last address while DNS, or a Sentinel that waits for DNS, does not answer; in HAProxy's resolvers, hold timeout must outlast the failure",
    at: [],
  },
  narrow: inProxy,
} as const satisfies Cause;

export const proxyMissesMaster = {
  id: 'proxy-misses-master',
  checks: ['outage-within-budget', 'routes-kept'],
  suggestedBy:
    "The load or a client's route went through a proxy, and kept failing although a master took writes and the servers were healthy",
  toDecide: "see in the proxy's log when it changed its backend",
  explanation: 'The proxy led to the master too late, or not at all',
  matches: (symptoms, context) => {
    if (hasFailed(context, 'topology-converged')) return false;
    if (context.check === 'routes-kept') return lostAtProxy(symptoms, context).length > 0;
    return (
      isLoadAtProxy(context) &&
      context.frequentErrors.every(({ name }) => name === 'READONLY') &&
      (has(symptoms, 'persistent-errors', 'outage-until-return', 'outage-after-return') ||
        context.findings.some(({ risks }) =>
          risks?.some(({ id }) => id === 'slow-endpoint-switch'),
        ))
    );
  },
  seen: proxyErrors,
  narrow: inProxy,
  fix: {
    summary:
      "Read the proxy's log; it must check the servers about once a second, look their names up again (HAProxy's resolvers), and close its connections to a replaced master (on-marked-down shutdown-sessions)",
    at: [],
  },
} as const satisfies Cause;
