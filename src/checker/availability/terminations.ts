import type { ProbeLimit } from '../../model/event/profile.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { type ContainerState, type PodState, restartedContainer } from '../../model/kube/pod.ts';
import { successorOf } from '../../topology/successor.ts';
import { lostPower } from '../lost-power.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { wasStopped } from '../structure/pod-trouble.ts';
import { longestOutageMs, outageSpan } from './outage/longest-gaps.ts';

/** A victim that SIGTERM did not end, so that the kubelet killed it after its grace period. */
export interface KilledAfterGrace {
  readonly pod: string;
  /** The time from the deletion to the kill, ms. */
  readonly afterMs: number;
}

/** A server that was stopped while it loaded its data, and its probes that fail meanwhile. */
export interface KilledWhileLoading {
  readonly pod: string;
  readonly probes: readonly (ProbeLimit & { readonly name: 'startup' | 'liveness' })[];
}

/** What happened to the app's own pods during a fault. */
export type AppDisruption =
  | { readonly kind: 'restarted'; readonly pod: string; readonly exitCode: number | null }
  /** For this long, no pod of the app was in its Service. */
  | { readonly kind: 'out-of-service'; readonly forMs: number };

/** 128 + SIGKILL (9). For a container that ran out of memory the kubelet gives another reason. */
const killedCode = 137;
/**
 * The share of the grace period that must have passed: the kill comes at its end, but may be seen
 * slightly earlier than it is counted.
 */
const graceShare = 0.9;
const outOfServiceMs = 1000;
/** A shorter share of the outage does not explain it: the app kept failing when it was back. */
const outOfServiceShare = 0.5;

/** The first victim of a graceful delete that outlived its whole grace period. */
export function killedAfterGrace(run: RunIndex, fault: IndexedFault): KilledAfterGrace | null {
  for (const target of fault.targets) {
    const ending = during(ofKind(run.events, 'pod'), fault).filter(
      ({ pod }) => pod.uid === target.uid && pod.terminating,
    );
    const [first] = ending;
    const graceMs = (first?.pod.graceSeconds ?? 0) * 1000;
    if (!first || graceMs === 0) continue; // a forced one is our own kill
    const killed = ending.find(({ pod }) => pod.containers.some(wasKilled));
    const gone = ofKind(run.events, 'pod-gone').find(({ uid }) => uid === target.uid);
    // An init container or a sidecar that has exited says nothing about the server.
    const ended = ending.some(({ pod }) =>
      pod.containers.some(
        ({ name, exitCode }) => exitCode !== null && name === (target.container ?? name),
      ),
    );
    // A pod that is not held may be gone before its exit status is seen.
    const endUs = killed?.atUs ?? (ended ? null : (gone?.atUs ?? null));
    const afterMs = endUs === null ? 0 : (endUs - first.atUs) / 1000;
    if (afterMs >= graceMs * graceShare) return { pod: target.pod, afterMs };
  }
  return null;
}

/**
 * The first server whose container was stopped from outside while it loaded, either repeatedly or
 * for good, and that has a probe which is known to reject LOADING.
 */
export function killedWhileLoading(
  { events, faults }: Pick<RunIndex, 'events' | 'faults'>,
  fault: Pick<IndexedFault, 'beginUs' | 'endUs'>,
): KilledWhileLoading | null {
  const pods = during(ofKind(events, 'pod'), fault);
  const byUid = Map.groupBy(during(ofKind(events, 'view'), fault), ({ view }) => view.uid);
  for (const [uid, views] of byUid) {
    const own = pods.filter(({ pod }) => pod.uid === uid && !pod.terminating);
    const stops = views.filter(({ atUs, view }, index) => {
      const next = views[index + 1];
      if (view.status !== 'loading' || next?.view.status !== 'unreachable') return false;
      const isOurs = faults.some(({ beginUs }) => beginUs >= atUs && beginUs <= next.atUs);
      const after = own.filter((one) => one.atUs > atUs).flatMap(({ pod }) => pod.containers);
      return !isOurs && after.some(({ lastExit }) => wasStopped(lastExit));
    });
    const [first] = stops;
    if (!first) continue;
    const cameUp = views.some(({ atUs, view }) => atUs > first.atUs && view.status === 'ok');
    if (cameUp && stops.length === 1) continue;
    const { pod } = first.view;
    const limits = ofKind(events, 'server-profile').findLast(
      (one) => one.pod === pod && one.container !== null,
    )?.container;
    const probes = (['startup', 'liveness'] as const).flatMap((name) => {
      const probe = limits?.[`${name}Probe`];
      return probe?.whileLoading === 'fails' ? { name, ...probe } : [];
    });
    if (probes.length > 0) return { pod, probes };
  }
  return null;
}

/**
 * A stop without a hook takes less than this, and the next server is hardly ready before it ends, µs.
 */
const overlapUs = 2_000_000;

/**
 * Whether a victim's successor answered while the victim kept running for long, as with a Deployment
 * whose pods have a preStop hook.
 */
export function hasOverlapped(
  run: RunIndex,
  fault: IndexedFault,
  victims: readonly {
    readonly target: FaultTarget;
    readonly moments: { readonly stoppedUs: number | null };
  }[],
): boolean {
  return victims.some(({ target, moments: { stoppedUs } }) => {
    const next = successorOf(run.topology, fault.after, target, fault.expectation)?.uid;
    if (stoppedUs === null || next === undefined || next === target.uid) return false;
    const first = during(ofKind(run.events, 'view'), fault).find(
      ({ view }) => view.uid === next && view.status === 'ok',
    );
    return first !== undefined && stoppedUs - first.atUs > overlapUs;
  });
}

function wasKilled({ state, exitCode, reason }: ContainerState): boolean {
  return state === 'terminated' && exitCode === killedCode && reason !== 'OOMKilled';
}

/**
 * Restarts of the app's pods during a fault, or else a time in which none of them was in the
 * Service, where that is most of the outage.
 */
export function appDisruption(run: RunIndex, fault: IndexedFault): AppDisruption | null {
  const app = ofKind(run.events, 'app').at(-1);
  if (!app) return null;
  const endpoints = new Set(
    ofKind(run.events, 'endpoint')
      .filter(({ service }) => service === app.service)
      .flatMap(({ addresses }) => addresses),
  );
  const within = (atUs: number) => atUs >= fault.beginUs && atUs <= fault.endUs;
  const before = new Map<string, PodState>();
  for (const { atUs, part, pod } of ofKind(run.events, 'pod')) {
    if (part === 'redis' || part === 'observer') continue;
    // Pods on a node without power ended because of that, and not by themselves.
    if (!pod.ips.some((ip) => endpoints.has(ip)) || lostPower(fault, pod)) continue;
    const restarted = restartedContainer(before.get(pod.uid), pod);
    if (within(atUs) && restarted) {
      return { kind: 'restarted', pod: pod.name, exitCode: restarted.lastExit?.exitCode ?? null };
    }
    before.set(pod.uid, pod);
  }
  const forMs = longestEmptyMs(run, fault, app.service);
  if (forMs < outOfServiceMs) return null;
  const outageMs = longestOutageMs(run, outageSpan(run, fault)) ?? 0;
  const explains = forMs >= outageMs * outOfServiceShare;
  return explains ? { kind: 'out-of-service', forMs } : null;
}

function longestEmptyMs(run: RunIndex, fault: IndexedFault, service: string): number {
  let longestUs = 0;
  let emptySinceUs: number | null = null;
  const end = (atUs: number) => {
    if (emptySinceUs !== null) longestUs = Math.max(longestUs, atUs - emptySinceUs);
    emptySinceUs = null;
  };
  for (const event of ofKind(run.events, 'endpoint')) {
    if (event.service !== service || event.atUs > fault.endUs) continue;
    if (event.addresses.length > 0) end(event.atUs);
    else if (event.atUs >= fault.beginUs) emptySinceUs ??= event.atUs;
  }
  end(fault.endUs);
  return longestUs / 1000;
}

/** Whether a container ended through SIGKILL or SIGTERM (143), or cleanly after the latter. */
export function wasSignalled(exitCode: number | null): boolean {
  return exitCode === 0 || exitCode === killedCode || exitCode === 143;
}
