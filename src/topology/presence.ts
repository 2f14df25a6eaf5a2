import type { PodState } from '../model/pod.ts';
import type { NodeView } from '../model/view.ts';
import type { PresenceViolation } from '../model/violation.ts';
import type { CheckViolation } from './state.ts';
import type { Expectation } from './topology.ts';

/** The live pods at one instant, split by whether the observer has an answer from them. */
export interface Presence {
  readonly live: readonly PodState[];
  readonly seen: readonly { readonly pod: PodState }[];
  readonly unseen: readonly { readonly pod: PodState; readonly view: NodeView | null }[];
  /** For each live pod, the name of the earlier pod that it replaces. */
  readonly standsFor: ReadonlyMap<string, string>;
}

/**
 * RDY, UNSEEN and UNKNOWN: every pod that was there before is there and ready, and the observer has
 * its answer.
 */
export function presenceViolations(
  presence: Presence,
  { ids }: Pick<Expectation, 'ids'>,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const there = new Set(presence.standsFor.values());
  for (const name of ids.keys()) {
    if (!there.has(name)) found.push(absence('RDY', name, { kind: 'pod-missing', pod: name }));
  }
  for (const pod of presence.live) {
    if (pod.phase === 'Running' && pod.ready) continue;
    const waiting = pod.containers.find((container) => container.state !== 'running');
    const reason = pod.reason ?? waiting?.reason ?? null;
    const wrong = { kind: 'pod-not-ready', pod: pod.name, phase: pod.phase, reason } as const;
    const answers = pod.phase === 'Running' && presence.seen.some((seen) => seen.pod === pod);
    found.push(absence(answers ? 'NRDY' : 'RDY', pod.name, wrong));
  }
  for (const { pod, view } of presence.unseen) {
    found.push(unseenViolation(pod.name, view, pod.ready));
  }
  return found;
}

/**
 * The violation for a server without an answer. `called` is the name of its pod, or of the server
 * within it.
 */
export function unseenViolation(
  called: string,
  view: NodeView | null,
  ready: boolean,
): CheckViolation {
  if (view === null) return absence('UNKNOWN', called, { kind: 'never-seen', server: called });
  const { status } = view;
  const error = view.error ?? null;
  switch (status) {
    case 'unproven':
      return absence('UNKNOWN', called, { kind: 'not-looked-at', server: called, error });
    case 'unreadable':
      return absence('UNKNOWN', called, { kind: 'unreadable', server: called, error });
    case 'unreachable':
      return absence('UNSEEN', called, { kind: 'unreachable', server: called, ready, error });
    default:
      return absence('UNSEEN', called, { kind: 'no-answer', server: called, status, error });
  }
}

function absence(
  code: 'RDY' | 'NRDY' | 'UNSEEN' | 'UNKNOWN',
  pod: string,
  wrong: PresenceViolation,
): CheckViolation {
  return { check: 'topology-converged', code, pod, wrong };
}
