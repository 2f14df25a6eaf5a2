import type { ContainerState } from '../model/kube/pod.ts';
import type { StartSymptom } from '../model/verdict/symptom.ts';
import type { Violation } from '../model/verdict/violation.ts';
import { lineClass } from './line-classes.ts';

type Crash = Extract<StartSymptom, { kind: 'crash-loop' }>['how'];

/** SIGKILL and SIGTERM as a shell reports them: 128 + the signal. */
const signalCodes: readonly number[] = [137, 143];
const looping = 'CrashLoopBackOff';
const outOfMemory = 'OOMKilled';

/** Why a container restarts again and again, according to the kubelet. */
export function crashSymptom({ reason, lastExit }: ContainerState): StartSymptom {
  const how = (): Crash => {
    // Between two back-offs the container runs, and has no reason.
    if ((reason === looping || reason === null) && lastExit?.exitCode === 0) return 'ended';
    if (lastExit?.reason === outOfMemory || reason === outOfMemory) return 'memory';
    return lastExit && signalCodes.includes(lastExit.exitCode) ? 'stopped' : 'failed';
  };
  return { kind: 'crash-loop', how: how() };
}

/** The same for a pod that is only known not to be ready; empty when its reason is no crash. */
export function unreadySymptoms(reason: string | null): readonly StartSymptom[] {
  if (reason === outOfMemory) return [{ kind: 'crash-loop', how: 'memory' }];
  return reason === looping ? [{ kind: 'crash-loop', how: 'failed' }] : [];
}

/** What the last violations of a set-up that never settled show together. */
export function unsettledSymptoms(violations: readonly Violation[]): readonly StartSymptom[] {
  const unreplicated: readonly Violation['kind'][] = ['lonely-slots', 'lonely-master', 'link-down'];
  if (violations.some(({ kind }) => unreplicated.includes(kind))) return [{ kind: 'no-replicas' }];
  return violations.flatMap((one) =>
    one.kind === 'pod-not-ready' ? unreadySymptoms(one.reason) : [],
  );
}

const isCommandMissing = lineClass(
  'command-missing',
  /unknown command '?(cluster|info|ping|role)\b/i,
);
/** A line of CLUSTER NODES begins with `ID IP:PORT@BUS`. */
const hasSpaceInAddress = lineClass('space-in-address', /\b\w{40} [^ @]* [^@']*@/);
const isBusProtected = lineClass(
  'bus-protected',
  /cluster-bus-port-protected-mode is enabled but tls-cluster is disabled/,
);

/** The symptoms in texts that quote a server's reply. */
export function replySymptoms(texts: readonly string[]): readonly StartSymptom[] {
  if (texts.some(isCommandMissing)) return [{ kind: 'command-missing' }];
  return texts.some(hasSpaceInAddress) ? [{ kind: 'space-in-address' }] : [];
}

/** The symptoms in the last log lines of pods that did not start. */
export function logSymptoms(lines: readonly string[]): readonly StartSymptom[] {
  return lines.some(isBusProtected) ? [{ kind: 'bus-protected' }] : [];
}
