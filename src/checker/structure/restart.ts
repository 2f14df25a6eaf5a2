import type { Span } from '../../model/duration.ts';
import { type PodState, restartedContainer } from '../../model/kube/pod.ts';
import { type EventOf, ofKind, type RunIndex } from '../run-index.ts';
import { isKilledForClosedPort, mayHave, wasStopped } from './pod-trouble.ts';

/** Something that happened to a server that the fault did not target, or that had recovered. */
export interface Incident {
  readonly atUs: number;
  readonly text: string;
  /** For `killed`: no timeout asked for the stop; there is no liveness probe, or its port is closed. */
  readonly isWithoutTimeout?: boolean;
  /** The pod of a restart beside the server. */
  readonly subject?: string;
  /**
   * `crash`: its process ended. `killed`: it was ended from outside, for example by a probe.
   * `gone`: its pod was removed. `beside`: the server kept running, but another container in its
   * pod restarted, or another server took over. `unseen`: a container restarted, and nothing tells
   * whether it was the server's.
   */
  readonly kind: 'crash' | 'killed' | 'gone' | 'beside' | 'unseen';
}

/**
 * The restart that a pod event shows against its state `before`; null when there is none. The
 * server had to keep running during `span`; `description` names the pod's part in the text.
 */
export function restartOf(
  run: RunIndex,
  span: Span,
  before: PodState,
  { pod, atUs }: EventOf<'pod'>,
  description: string,
): Incident | null {
  const container = restartedContainer(before, pod);
  if (container === undefined) return null;
  const { name, lastExit: exit } = container;
  const why = exit ? `${exit.reason}, exit code ${exit.exitCode}` : 'no reason given';
  const text = `${pod.name}, ${description}, restarted: ${name} ${why}`;
  const isStillRunning = pod.containers.length > 1 && keptRunning(run, span, pod.uid, atUs);
  if (isStillRunning === null) {
    return { atUs, kind: 'unseen', text: `${text}; it is unknown whether its server kept running` };
  }
  if (isStillRunning) return { atUs, text, kind: 'beside', subject: pod.name };
  return { atUs, text, ...(wasStopped(exit) ? killOf(run, pod) : { kind: 'crash' }) };
}

type Kill = Pick<Incident, 'kind' | 'isWithoutTimeout'>;

function killOf(run: RunIndex, pod: PodState): Kill {
  return {
    kind: 'killed',
    isWithoutTimeout: !mayHave(run, pod, 'livenessProbe') || isKilledForClosedPort(run, pod),
  };
}

/**
 * Whether the server from the beginning of the span was still running after `atUs`; null when
 * unobserved. Its run_id is new at each start (server.c), so one later poll is proof, whatever was
 * missed.
 */
function keptRunning({ events }: RunIndex, span: Span, uid: string, atUs: number): boolean | null {
  const views = ofKind(events, 'view').filter(({ view }) => view.uid === uid);
  const runId = views.findLast((one) => one.atUs <= span.fromUs)?.view.server?.runId;
  if (runId === undefined) return null;
  const turns = views.filter(({ view }) => view.server?.runId === runId).map(({ turn }) => turn);
  const isSeen = ofKind(events, 'looks').some((event) =>
    event.looks.some(
      (look) => look.uid === uid && turns.includes(look.turn) && event.atUs - look.agoUs > atUs,
    ),
  );
  if (isSeen) return true;
  const last = views.findLast((one) => one.atUs <= span.toUs && one.view.status !== 'unreachable');
  return last?.view.server?.runId === runId ? null : false;
}

/** The kill that the kubelet reports then or right afterwards; null when it reports none. */
export function killAt(run: RunIndex, uid: string, atUs: number): Kill | null {
  const podEvents = ofKind(run.events, 'pod').filter(({ pod }) => pod.uid === uid);
  for (const [index, { pod, atUs: seenUs }] of podEvents.entries()) {
    const next = seenUs >= atUs - 5_000_000 && restartedContainer(podEvents[index - 1]?.pod, pod);
    if (next) return wasStopped(next.lastExit) ? killOf(run, pod) : null;
  }
  return null;
}
