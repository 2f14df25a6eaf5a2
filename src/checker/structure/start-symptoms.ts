import type { ContainerState } from '../../model/kube/pod.ts';
import type { StartSymptom, Symptom } from '../../model/verdict/symptom.ts';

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
export function unreadySymptoms(reason: string | null): readonly Symptom[] {
  if (reason === outOfMemory) return [{ kind: 'crash-loop', how: 'memory' }];
  return reason === looping ? [{ kind: 'crash-loop', how: 'failed' }] : [];
}

/**
 * Finds the cause in what the run wrote about a failed start. That message is evidence from
 * events.ndjson, of this version or an older one, and quotes the kubelet, redis-cli or a user's own
 * job. The clearest pattern comes first.
 */
const messagePatterns: readonly (readonly [pattern: RegExp, symptom: StartSymptom])[] = [
  [/no replica in sync|no replicas|has its link to/, { kind: 'no-replicas' }],
  [/crashed.*exit code 0\b|CrashLoopBackOff.*code 0\b/, { kind: 'crash-loop', how: 'ended' }],
  [/OOMKilled/, { kind: 'crash-loop', how: 'memory' }],
  [/code (137|143)\b/, { kind: 'crash-loop', how: 'stopped' }],
  [/restarts|CrashLoopBackOff|crashed/, { kind: 'crash-loop', how: 'failed' }],
  [/unknown command '?(cluster|info|ping|role)\b/i, { kind: 'command-missing' }],
  [/needs at least 3 masters/, { kind: 'too-few-servers' }],
  [/CLUSTER NODES line .* in '\w{40} [^ @]* [^@']*@/, { kind: 'space-in-address' }],
  [/\b0 slots served; \S+ knows (?!1\b)/, { kind: 'no-slots-assigned' }],
  [/sentinel/i, { kind: 'sentinels-unformed' }],
  [/form|slots to have a master/i, { kind: 'unformed' }],
];

/** The symptoms in the message that a run wrote when it gave up on a start. */
export function symptomsInMessage(message: string): readonly StartSymptom[] {
  // An operator's own words would match by chance.
  const [own = ''] = message.split(/; operator \S+ logs: /);
  const found = messagePatterns.find(([pattern]) => pattern.test(own));
  const symptoms = found ? [found[1]] : [];
  const script = /; (\S+ in \w+ \S+) has CRLF line ends/.exec(message)?.[1];
  return script === undefined ? symptoms : [{ kind: 'crlf-script', script }, ...symptoms];
}

/** Log lines with which a program says why it does not start. */
const logPatterns: readonly (readonly [pattern: RegExp, symptom: StartSymptom])[] = [
  [
    /cluster-bus-port-protected-mode is enabled but tls-cluster is disabled/,
    { kind: 'bus-protected' },
  ],
];

/** The symptoms in the last log lines of pods that did not start. */
export function logSymptoms(lines: readonly string[]): readonly StartSymptom[] {
  return logPatterns
    .filter(([pattern]) => lines.some((line) => pattern.test(line)))
    .map(([, symptom]) => symptom);
}

/**
 * Whether the message speaks of a deadline that passed, in the run or inside the pods. A slow
 * machine causes that too.
 */
export function isLate(message: string): boolean {
  return /^waited [\d.ms ]+ for |did not end within|time(d )?-?out/i.test(message);
}
