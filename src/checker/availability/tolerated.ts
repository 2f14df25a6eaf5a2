import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { restartedContainer } from '../../model/kube/pod.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import {
  concurrentFaults,
  during,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { wasStopped } from '../structure/pod-trouble.ts';
import type { Moments } from './timeline.ts';

/**
 * `promotion` for a master whose fault is too weak to justify one. Null when an overlapping fault
 * may justify it.
 */
export function toleratedFinding(
  run: RunIndex,
  fault: IndexedFault,
  evidence: readonly string[],
  { promotedUs }: Pick<Moments, 'promotedUs'>,
): Finding | null {
  if (!concurrentFaults(run, fault).every((one) => traitsOf(one).tolerated)) return null;
  const { silenceMs } = run.timing;
  const finding = {
    id: 'promotion' as const,
    expected: `no failover, because the fault stays well below the failure timeout of ${formatMs(silenceMs)}`,
    evidence,
    faultId: fault.id,
  };
  if (promotedUs === null) return { ...finding, verdict: 'pass', observed: 'nothing was promoted' };
  const period = { fromUs: fault.beginUs, toUs: promotedUs };
  return {
    ...finding,
    verdict: 'fail',
    observed: `a replica was promoted ${formatMs((promotedUs - fault.beginUs) / 1000)} after the fault began`,
    headline: `A master that was only ${traitsOf(fault).victimWas} was replaced`,
    // A tolerated dose takes up to half of the timeout, and the time between two pings takes more.
    dependsOnHost: [{ kind: 'deadline', period, slackMs: silenceMs / 5 }],
    ...unprovenDose(run, fault),
  };
}

/** A dose is known to be weak only if it was measured, against a timeout that is known. */
function unprovenDose(run: RunIndex, { id }: IndexedFault): Pick<Finding, 'missingEvidence'> {
  if (!run.timingKnown) return { missingEvidence: 'the failure timeout is not known' };
  const other = ofKind(run.events, 'dose').find(
    ({ faultId, reached }) => faultId === id && !reached,
  );
  return other ? { missingEvidence: `the fault was not as planned: ${other.detail}` } : {};
}

/**
 * Fails `topology-converged` when a victim was restarted for a stall that it must survive. A blocked
 * server exits long after the kubelet has decided to stop it, so its probe tells when that can be.
 */
export function withEarlyRestart(run: RunIndex, fault: IndexedFault, finding: Finding): Finding {
  const { survivesMs, victimWas } = traitsOf(fault);
  if (survivesMs === undefined) return finding;
  for (const { uid, pod, container } of fault.targets) {
    const before = fault.before.pods.get(uid)?.pod;
    const wasKilled = during(ofKind(run.events, 'pod'), fault)
      .flatMap((event) => (event.pod.uid === uid && restartedContainer(before, event.pod)) || [])
      .some(({ name, lastExit }) => name === container && wasStopped(lastExit));
    const profile = ofKind(run.events, 'server-profile').findLast((one) => one.pod === pod);
    const silenceMs = profile?.container?.livenessProbe?.silenceMs ?? Infinity;
    if (!wasKilled || silenceMs > survivesMs) continue;
    const { note: _, starved: __, ...rest } = finding;
    const headline = `${pod} was restarted although it was only ${victimWas}`;
    return {
      ...rest,
      verdict: 'fail',
      headline,
      observed: `${headline}: its liveness probe gives up after ${formatMs(silenceMs)} of silence, and must outlast ${formatMs(survivesMs)}`,
      symptoms: [{ kind: 'slow-server-killed' }],
      ...(run.timingKnown ? {} : unprovenDose(run, fault)),
    };
  }
  return finding;
}
