/** What a confined run refused, and which failures may only follow from that. */
import type { Refusal } from '../../model/event/kube.ts';
import type { Report } from '../../model/report.ts';
import { type Finding, isFailure } from '../../model/verdict/finding.ts';
import { withMissingEvidence } from '../guards/evidence-steps.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { type CauseId, withCause } from './catalogue.ts';
import type { CauseContext } from './context.ts';
import { loggedRefusal } from './lifecycle/crashes.ts';

const addressOf = ({ host, port }: Refusal): string => `${host}:${port}`;

/** Undefined for a run that did not ask for confinement. */
export function confinementOf({ events }: RunIndex): Report['confinement'] {
  const readings = ofKind(events, 'confinement');
  const gaps = readings.at(-1)?.gaps;
  const all = readings.flatMap(({ refused }) => refused);
  const refused = [...Map.groupBy(all, addressOf)].map(([address, some]) => ({
    address,
    pods: [...new Set(some.flatMap(({ pod }) => pod?.name ?? []))].sort(),
  }));
  return gaps && { confined: gaps.length === 0, gaps, refused };
}

/** These causes say that a pod does not run, and leave open why. */
const causesOfServers: readonly CauseId[] = [
  'container-crashes',
  'container-exits-cleanly',
  'container-killed',
  'server-not-listening',
  'pod-never-ready',
];
const causesOfOtherPods: readonly CauseId[] = [
  'other-workload-does-not-start',
  'forming-job-fails',
  'operator-did-not-form',
  'upgrade-hook-failed',
  'upgrade-job-failed',
  'workload-broken-by-upgrade',
  'job-failed',
];

/** A failure is inconclusive if it shows no more than that a pod with a refused connection does not run. */
export function withRefusedConnection(
  run: RunIndex,
  finding: Finding,
  contextOf: () => CauseContext,
): Finding {
  const refused = isFailure(finding) ? suspectRefusals(run) : [];
  if (refused.length === 0) return finding;
  const context = contextOf();
  if (loggedRefusal(context)) return finding;
  const cause = withCause(finding, context).cause?.id;
  const isOfServer = cause
    ? causesOfServers.some((id) => id === cause)
    : finding.id === 'topology-formed' || finding.id === 'topology-converged';
  const isOfOther = causesOfOtherPods.some((id) => id === cause);
  const { pods, views } = context.world;
  const blocked = refused.find(({ pod }) => {
    if (!pod) return false;
    const part = pods.get(pod.uid)?.part;
    // A start script may go on trying in a container that counts as ready.
    const isSilent = part === 'redis' && views.get(pod.uid)?.status !== 'ok';
    if (pod.runs && !isSilent) return false;
    // Before the first fault, any pod may be waiting for any other.
    if (finding.id === 'topology-formed') return isOfServer || isOfOther;
    return part === 'redis' || part === 'sentinel' ? isOfServer : isOfOther;
  });
  if (!blocked) return finding;
  return withMissingEvidence({
    ...finding,
    doubt: 'ambiguous',
    missingEvidence: `but provider.confine refused the connection of ${blocked.pod?.name} to ${addressOf(blocked)}. Give the pod what it needs inside the cluster, or turn the field off if that address is safe to reach`,
  });
}

/** The last reading's refusals, without those that a workload was seen to run in spite of. */
function suspectRefusals({ events, faults }: RunIndex): readonly Refusal[] {
  const readings = ofKind(events, 'confinement');
  const harmless = (faults.length > 0 ? readings.slice(0, -1) : [])
    .flatMap(({ refused }) => refused)
    .filter(({ pod }) => pod?.runs);
  // A name may resolve to another host each time.
  return (readings.at(-1)?.refused ?? []).filter(
    ({ pod, port }) =>
      !harmless.some((one) => one.pod?.workload === pod?.workload && one.port === port),
  );
}
