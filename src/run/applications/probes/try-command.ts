import { ExecDeadlineError } from '../../../kube/client/exec.ts';
import type { ProbeCommand, ProbePlan } from '../../../model/application/probes/probe.ts';
import { formatMs } from '../../../model/duration.ts';
import { DeadlineError, describeError } from '../../../model/errors.ts';
import { type PodState, restartsOf, workloadOf } from '../../../model/kube/pod.ts';
import type { Provider } from '../../../provider/provider.ts';
import type { TryOnce, TryResult } from './try-loop.ts';

export interface CommandContext {
  readonly runId: string;
  readonly provider: Pick<Provider, 'exec'>;
  readonly recorder: { nowUs(): number };
}

export interface CommandPlace {
  readonly command: ProbeCommand;
  readonly container: string;
  /** Added to the container's environment. They are arguments, so none may be a secret. */
  readonly variables?: Readonly<Record<string, string>>;
  /**
   * The pod for the next try, or why there is none. `unreached`: the last exec into it failed.
   * `wanted`: the name of the pod whose turn it is.
   */
  pod(
    unreached: PodState | null,
    signal: AbortSignal,
    wanted?: string,
  ): Promise<PodState | TryResult>;
}

const outputBytes = 32_768;
/** Output that was cut may begin within a secret, which no redaction would recognise. */
const unsafeStartLength = 4096;
/** Without a shell a command cannot be killed. With so many left behind, no more is started. */
const maxLeftBehind = 3;

/**
 * A script that runs its arguments and passes on only the exit code and the end of the output, so
 * that a flood stays in the container. It does not `exec` the command, because the script's
 * arguments identify the process group to kill.
 */
const wrapper = `command -v tail >/dev/null || { "$@" 2>&1; exit $?; }
exec 3>&1
code=$({ { "$@" 2>&1 3>&- 4>&-; echo $? >&4; } | tail -c ${outputBytes} >&3; } 4>&1)
exit "\${code:-137}"`;

/** How container runtimes say that they could not start a program. */
const cannotStart = /exec: \\?"([^"\\]*)\\?": ([^"]*)|executable file `([^`]*)` (not found)/;

function unstartedProgram(text: string): { readonly name: string; readonly why: string } | null {
  const [, name, why, crunName, crunWhy] = cannotStart.exec(text) ?? [];
  const found = name ?? crunName;
  return found === undefined ? null : { name: found, why: why ?? crunWhy ?? '' };
}

/** Runs a probe's command through exec, in whichever pod `place` gives for each try. */
export function commandTries(
  { provider, recorder, runId }: CommandContext,
  probe: ProbePlan,
  place: CommandPlace,
): TryOnce {
  const { command, container } = place;
  const assignments = Object.entries(place.variables ?? {}).map((pair) => pair.join('='));
  const program = [
    ...(assignments.length > 0 ? ['env', ...assignments] : []),
    ...(typeof command === 'string' ? ['sh', '-c', command] : command),
  ];
  const wrapped = ['sh', '-c', wrapper, `probe-${probe.name}-${runId}`, ...program];
  /** The commands that could not be killed, by the container's instance. */
  const leftBehind = new Map<string, number>();
  let unreached: PodState | null = null;
  let hasShell = true;

  const run = async (pod: PodState, signal: AbortSignal, timeoutMs: number): Promise<TryResult> => {
    const instance = `${pod.uid}/${restartsOf(pod)}`;
    const left = leftBehind.get(instance) ?? 0;
    if (left >= maxLeftBehind) {
      const reason = `${left} commands that timed out in ${pod.name} could not be killed, which takes sh and tr in its image`;
      return { outcome: 'untried', reason };
    }
    const argv = hasShell ? wrapped : program;
    const options = { timeoutMs, tailBytes: outputBytes };
    try {
      const { exitCode, stdout, stderr } = await provider.exec(
        pod.name,
        container,
        argv,
        options,
        signal,
      );
      if (exitCode === 0) return { outcome: 'ok' };
      const output = [stdout, stderr]
        .map((text) =>
          Buffer.byteLength(text) < outputBytes ? text : text.slice(unsafeStartLength),
        )
        .join('\n');
      // Some runtimes report a failed exec as the command's own result.
      if (output.startsWith('OCI runtime exec failed')) throw new Error(output);
      return { outcome: 'failed', reason: `exit code ${exitCode}`, output };
    } catch (error) {
      signal.throwIfAborted();
      // A kill that only failed this time is made up for by the next, which finds the same arguments.
      if (
        error instanceof ExecDeadlineError &&
        error.hasStarted &&
        (error.lacksTools || !hasShell)
      ) {
        leftBehind.set(instance, left + 1);
      }
      if (hasTimedOut(error, timeoutMs)) {
        return { outcome: 'timeout', reason: `still running after ${formatMs(timeoutMs)}` };
      }
      const text = describeError(error).replaceAll(argv.join(' '), 'the command');
      const unstarted = unstartedProgram(text);
      if (unstarted === null) return { outcome: 'untried', reason: text };
      if (argv === program || unstarted.name !== 'sh') {
        return { outcome: 'failed', reason: `cannot run ${unstarted.name}: ${unstarted.why}` };
      }
      if (typeof command === 'string') {
        const reason = `container ${container} has no sh; in a plan file, give the command as a list`;
        return { outcome: 'untried', reason };
      }
      hasShell = false;
      return run(pod, signal, timeoutMs);
    }
  };

  return async (signal, wanted, timeoutMs = probe.timeoutMs) => {
    const pod = await place.pod(unreached, signal, wanted);
    if ('outcome' in pod) return pod;
    const startUs = recorder.nowUs();
    const result = await run(pod, signal, timeoutMs);
    unreached = result.outcome === 'untried' ? pod : null;
    return { ...result, startUs };
  };
}

/** Whether the command ran for all its time. Any other deadline is that of the way to the container. */
function hasTimedOut(error: unknown, timeoutMs: number): boolean {
  if (error instanceof ExecDeadlineError) return error.hasStarted;
  return error instanceof DeadlineError && error.waitedMs === timeoutMs;
}

/** The names of a workload's ready pods. */
export function readyPodsOf(workload: string, pods: readonly PodState[]): readonly string[] {
  return pods
    .filter((pod) => pod.ready && !pod.terminating && referencesOf(pod).includes(workload))
    .map(({ name }) => name);
}

/**
 * Finds the wanted pod of the user's workload. While no pod is ready, it chooses one in which the
 * container runs, and keeps to it while that is as good as any.
 */
export function workloadPods(
  workload: string,
  container: string,
  allPods: (signal: AbortSignal) => Promise<readonly PodState[]>,
): CommandPlace['pod'] {
  let currentUid = '';
  return async (unreached, signal, wanted) => {
    const pods = (await allPods(signal)).filter((pod) => referencesOf(pod).includes(workload));
    if (wanted !== undefined) {
      const pod = pods.find(({ name }) => name === wanted);
      return pod ?? { outcome: 'untried', reason: `pod ${wanted} is gone` };
    }
    const stateIn = (pod: PodState) => pod.containers.find(({ name }) => name === container);
    const rank = (pod: PodState): number =>
      8 * Number(pod.uid === unreached?.uid) +
      4 * Number(pod.terminating) +
      2 * Number(!pod.ready) +
      Number(pod.uid !== currentUid);
    const [best] = pods
      .filter((pod) => stateIn(pod)?.state === 'running')
      .sort((a, b) => rank(a) - rank(b));
    if (best) {
      currentUid = best.uid;
      return best;
    }
    const states = pods.map((pod) => `${pod.name}: ${stateIn(pod)?.reason ?? pod.phase}`);
    const reason = `${workload} has no running container ${container}`;
    return { outcome: 'failed', reason, output: states.join(', ') || 'it has no pod' };
  };
}

/** Each `kind/name` by which a probe can mean this pod. */
function referencesOf(pod: PodState): readonly string[] {
  const { owner, name } = pod;
  if (owner === null) return [`pod/${name}`];
  const isOfDeployment = owner.kind === 'ReplicaSet' && workloadOf(pod) !== owner.name;
  return [
    `pod/${name}`,
    isOfDeployment ? `deployment/${workloadOf(pod)}` : `${owner.kind.toLowerCase()}/${owner.name}`,
  ];
}
