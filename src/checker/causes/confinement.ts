/** What a confined run refused, and which failures may only follow from that. */
import type { Refusal } from '../../model/event/kube.ts';
import type { Report } from '../../model/report.ts';
import { type Finding, isFailure } from '../../model/verdict/finding.ts';
import { applicationChecks } from '../../model/verdict/subject.ts';
import { repeatedErrorText } from '../diagnostics/repeated-errors.ts';
import { withMissingEvidence } from '../guards/evidence-steps.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { type CauseId, withCause } from './catalogue.ts';
import { symptomsOfKind } from './cause.ts';
import { type CauseContext, isUnreached } from './context.ts';
import { loggedRefusal } from './lifecycle/crashes.ts';

const addressOf = ({ host, port }: Refusal): string => `${host}:${port}`;

/** Undefined for a run that was not to be confined. */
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

const underPolicy =
  "provider.confine let the pods reach only each other, DNS and the API server. If they need more, such as a mesh's control plane, set `confine: false` (--confine=false), or use --provider kind, which names what it refuses";

/** A failure is inconclusive if a connection that the run itself prevented explains it. */
export function withRefusedConnection(
  run: RunIndex,
  finding: Finding,
  contextOf: () => CauseContext,
): Finding {
  if (!isFailure(finding) || finding.contradiction) return finding;
  const readings = ofKind(run.events, 'confinement');
  const refused = readings.flatMap((reading) => reading.refused);
  const byPolicy = readings.some((reading) => reading.byPolicy);
  const closed = finding.id === 'topology-formed' && ofKind(run.events, 'closed-services')[0];
  if (refused.length === 0 && !closed && !byPolicy) return finding;
  const context = contextOf();
  if (loggedRefusal(context)) return finding;
  const cause = withCause(finding, context).cause?.id;
  const inDoubt = (missingEvidence: string) =>
    withMissingEvidence({ ...finding, doubt: 'ambiguous', missingEvidence });
  // A server may wait for the outside address of its Service, in order to announce it.
  if (closed && (!cause || causesOfServers.some((id) => id === cause)))
    return inDoubt(
      `but the run deployed Service ${closed.names.join(', ')} as ClusterIP. If the pods need the written type, pass --expose redis${byPolicy ? `. Also, ${underPolicy}` : ''}`,
    );
  // A policy does not tell what it refused, so any pod that never worked may have needed more.
  const isStart = finding.id === 'topology-formed' || causesOfOtherPods.some((id) => id === cause);
  const isNewServer =
    causesOfServers.some((id) => id === cause) &&
    ofKind(run.events, 'rollout').some(({ faultId }) => faultId === context.fault?.id);
  if (byPolicy && (isStart || isNewServer)) return inDoubt(`but ${underPolicy}`);
  const blocked =
    refusalOfStoppedPod(run, finding, cause, context) ??
    refused.find((one) => isNamedByFailure(one, run, finding, context));
  if (!blocked) return finding;
  return inDoubt(
    `but provider.confine refused the connection of ${blocked.pod?.name} to ${addressOf(blocked)}. Give the pod what it needs inside the cluster, or set \`confine: false\` (--confine=false) if that address is safe to reach`,
  );
}

/** For a failure that shows no more than that a pod does not run. */
function refusalOfStoppedPod(
  run: RunIndex,
  finding: Finding,
  cause: string | undefined,
  { world: { pods, views }, declared, diagnosis, repeats = [] }: CauseContext,
): Refusal | undefined {
  const isOfServer = cause
    ? causesOfServers.some((id) => id === cause)
    : finding.id === 'topology-formed' || finding.id === 'topology-converged';
  const isOfOther = causesOfOtherPods.some((id) => id === cause);
  const down = symptomsOfKind(finding.symptoms ?? [], 'workload-down');
  const said = [
    finding.observed,
    ...[...diagnosis.exits, ...diagnosis.blocked].flatMap(({ part, lines }) =>
      isServer(part) ? lines : [],
    ),
    ...repeats.flatMap(({ part, text }) => (isServer(part) ? text : [])),
  ].join('\n');
  return suspectRefusals(run).find(({ pod }) => {
    if (!pod) return false;
    const part = pods.get(pod.uid)?.part;
    // A start script may go on trying in a container that counts as ready.
    const isSilent = part === 'redis' && views.get(pod.uid)?.status !== 'ok';
    if (pod.runs && !isSilent) return false;
    const isStart = finding.id === 'topology-formed';
    if (isServer(part)) return isOfServer || (isStart && isOfOther);
    // Before the first fault, any of the other pods may be waiting for another.
    if (isOfOther)
      return isStart || down.length === 0 || down.some((one) => isOf(one.workload, pod));
    // An app stops because Redis does, so the servers must be seen to need this pod.
    const isNeeded = declared?.formingJobs?.includes(pod.workload) || names(said, pod.workload);
    return isStart && isOfServer && isNeeded;
  });
}

/**
 * For a pod that runs: the failure's own error must point to the address. Redis's checks after a fault
 * are never meant, and neither is a connection without which the workload worked before.
 */
function isNamedByFailure(
  refusal: Refusal,
  run: RunIndex,
  finding: Finding,
  { repeats = [], fault, world }: CauseContext,
): boolean {
  const { host, port, pod } = refusal;
  if (!pod) return false;
  if (finding.id === 'topology-formed')
    return names(finding.observed, addressOf(refusal)) || isOfItsMaster(refusal, run, world);
  if (!fault || !applicationChecks.includes(finding.id)) return false;
  const before = run.events.filter(({ atUs }) => atUs <= (run.faults[0]?.beginUs ?? 0));
  const wasHarmless =
    ofKind(before, 'confinement')
      .flatMap(({ refused }) => refused)
      .some(
        (one) => one.pod?.workload === pod.workload && one.port === port && one.host === host,
      ) ||
    ofKind(before, 'repeated-errors').some(({ errors }) =>
      errors.some(({ text }) => names(text, host)),
    );
  const own = repeats.some(({ workload }) => workload === pod.workload) ? repeats : [];
  return (
    !wasHarmless &&
    [finding.observed, repeatedErrorText(own) ?? ''].some((text) => names(text, host))
  );
}

/** Whether the pod lacks a master on that port. A master's name does not show its address. */
function isOfItsMaster(
  { pod, port }: Refusal,
  run: RunIndex,
  world: CauseContext['world'],
): boolean {
  const wrong = ofKind(run.events, 'broken').flatMap((event) => event.wrong ?? []);
  const watched = [...world.sentinels]
    .filter(([key]) => key.startsWith(`${pod?.uid}/`))
    .flatMap(([, { sentinel }]) => sentinel?.masters ?? []);
  // The violation has an address only for a master that is no pod of the set-up.
  return (
    symptomsOfKind(wrong, 'link-down').some(
      (one) => one.pod === pod?.name && String(one.master).endsWith(`:${port}`),
    ) || watched.some((master) => master.port === port && isUnreached(master))
  );
}

const isServer = (part: string | undefined): boolean => part === 'redis' || part === 'sentinel';
const isOf = (name: string, { workload }: { readonly workload: string }): boolean =>
  name.endsWith(`/${workload}`);

/** Whether the text has this name or address, and not only a longer one. */
function names(text: string, name: string): boolean {
  return new RegExp(`\\b${name.replaceAll('.', '\\.')}\\b`).test(text);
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
