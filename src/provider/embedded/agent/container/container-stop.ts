import { pause } from '../kubelet/node-context.ts';
import type { ProbeAction } from '../store/pod-objects.ts';
import type { RunningContainer } from './container-process.ts';
import type { AttemptOutcome } from './probe-attempt.ts';

/** The shortest time that the kubelet gives a container between SIGTERM and SIGKILL. */
const minimumGraceMs = 2000;
const forEverMs = 2 ** 31 - 1;

interface StopRequest {
  readonly process: RunningContainer;
  /** The image's STOPSIGNAL. */
  readonly stopSignal: NodeJS.Signals;
  /** Aborts when the grace period is over. */
  readonly kill: AbortSignal;
  /** Settles when the containers that stop before this one have ended. */
  readonly turn?: Promise<unknown> | undefined;
  readonly preStop: ProbeAction | null;
  readonly attempt: (hook: ProbeAction, signal: AbortSignal) => Promise<AttemptOutcome>;
  readonly onHookFailure: (message: string) => void;
}

/**
 * Stops a container as the kubelet does (killContainer): the preStop hook within the grace period,
 * SIGTERM at its turn, and SIGKILL when the period is over, but never within two seconds of the
 * SIGTERM, even when the pod is deleted by force.
 */
export async function stopInstance(request: StopRequest): Promise<void> {
  const { process, kill, preStop } = request;
  const ended = new AbortController();
  void process.exited.then(() => ended.abort());
  if (preStop) {
    const outcome = await request.attempt(preStop, AbortSignal.any([kill, ended.signal]));
    if (!outcome.ok && !ended.signal.aborted) {
      request.onHookFailure(`PreStopHook failed: ${failureText(outcome, kill.aborted)}`);
    }
  }
  if (request.turn)
    await Promise.race([request.turn, pause(forEverMs, AbortSignal.any([ended.signal, kill]))]);
  process.signal(request.stopSignal);
  await pause(minimumGraceMs, ended.signal);
  if (!ended.signal.aborted) await pause(forEverMs, AbortSignal.any([ended.signal, kill]));
  if (!ended.signal.aborted) process.signal('SIGKILL');
  await process.exited;
}

const maxLines = 4;
const maxLineLength = 4000;

/** How a hook ended and its last lines. None is cut, because half a secret could not be redacted. */
function failureText({ exit, message }: AttemptOutcome, isOverGrace: boolean): string {
  if (!exit) return message;
  const lines = exit.output.split('\n').filter((line) => line.length <= maxLineLength);
  const end = isOverGrace ? 'unfinished when the grace period ended' : `exited with ${exit.code}`;
  return `${end}: ${lines.slice(-maxLines).join('\n')}`;
}
