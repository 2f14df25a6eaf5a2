import type { PodState } from '../model/kube/pod.ts';
import type { PresenceViolation } from '../model/verdict/violation.ts';
import type { NodeView } from '../model/view.ts';
import type { CheckViolation } from './state.ts';
import type { Expectation } from './topology.ts';

/** The live pods at one instant, split by whether the observer has an answer from them. */
export interface Presence {
  readonly live: readonly PodState[];
  readonly seen: readonly { readonly pod: PodState }[];
  readonly unseen: readonly { readonly pod: PodState; readonly view: NodeView | null }[];
  /** For each live pod, the name of the earlier pod that it replaces. */
  readonly replaces: ReadonlyMap<string, string>;
}

/** Checks that every pod from before the fault exists, is ready and answers the observer. */
export function presenceViolations(
  presence: Presence,
  { ids }: Pick<Expectation, 'ids'>,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const present = new Set(presence.replaces.values());
  for (const name of ids.keys()) {
    if (!present.has(name))
      found.push(presenceViolation('pod-down', name, { kind: 'pod-missing', pod: name }));
  }
  for (const pod of presence.live) {
    if (pod.phase === 'Running' && pod.ready) continue;
    // An init container that has completed keeps no pod from being ready.
    const waiting = pod.containers.find(({ state, exitCode }) =>
      state === 'terminated' ? exitCode !== 0 : state !== 'running',
    );
    const reason = pod.reason ?? waiting?.reason ?? null;
    const violation = { kind: 'pod-not-ready', pod: pod.name, phase: pod.phase, reason } as const;
    const answers = pod.phase === 'Running' && presence.seen.some((seen) => seen.pod === pod);
    found.push(presenceViolation(answers ? 'not-ready' : 'pod-down', pod.name, violation));
  }
  for (const { pod, view } of presence.unseen) {
    found.push(unseenViolation(pod.name, view, pod.ready));
  }
  return found;
}

/** The violation for a server that gave no answer; `server` is `POD` or `POD/CONTAINER`. */
export function unseenViolation(
  server: string,
  view: NodeView | null,
  ready: boolean,
): CheckViolation {
  if (view === null) return presenceViolation('unobserved', server, { kind: 'never-seen', server });
  const { status } = view;
  const error = view.error ?? null;
  switch (status) {
    case 'unproven':
      return presenceViolation('unobserved', server, { kind: 'not-looked-at', server, error });
    case 'unreadable':
      return presenceViolation('unobserved', server, { kind: 'unreadable', server, error });
    case 'unreachable':
      return presenceViolation('no-answer', server, { kind: 'unreachable', server, ready, error });
    default:
      return presenceViolation('no-answer', server, { kind: 'no-answer', server, status, error });
  }
}

function presenceViolation(
  code: 'pod-down' | 'not-ready' | 'no-answer' | 'unobserved',
  pod: string,
  violation: PresenceViolation,
): CheckViolation {
  return { check: 'topology-converged', code, pod, violation };
}
