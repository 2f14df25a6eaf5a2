import { describeError } from '../../../model/errors.ts';
import type { LogPosition, LogReader } from '../../../model/kube/log-read.ts';
import type { ContainerState, PodState } from '../../../model/kube/pod.ts';
import type { RunContext } from '../../context.ts';
import { ContainerLines, type LineSink } from './container-lines.ts';

export interface FollowContext extends Pick<RunContext, 'signal'> {
  readonly provider: LogReader;
  readonly recorder: Pick<RunContext['recorder'], 'nowUs' | 'world'>;
  /** The pods whose logs are read. */
  readonly pods: () => readonly PodState[];
  readonly isBeforeFaults: () => boolean;
}

interface Followed {
  readonly uid: string;
  readonly lines: ContainerLines;
  position: LogPosition | null;
  reading: Promise<void> | null;
  /** When the latest read began. */
  triedUs: number;
  /** Why the latest read failed. */
  failure: string | null;
  /** The restart count of an instance that had ended before it was last read. */
  readToEnd: number | null;
}

/** How often a log is read: of a container that prints event lines, and of any other. */
const printingEveryUs = 400_000;
const silentEveryUs = 2_000_000;

/** Follows the logs of the user's containers. Each is read on its own, so a lost node delays no other. */
export class LogFollower {
  readonly #context: FollowContext;
  readonly #sink: LineSink;
  readonly #followed = new Map<string, Followed>();
  /** The followed containers whose pod still exists. */
  readonly #present = new Set<Followed>();

  constructor(context: FollowContext, sink: LineSink) {
    this.#context = context;
    this.#sink = sink;
  }

  /** Starts the reads that are due. */
  poll(): void {
    const nowUs = this.#context.recorder.nowUs();
    for (const one of this.#refresh()) {
      const state = this.#stateOf(one);
      // Kubernetes deletes the log with the pod, soon after its containers have ended.
      const isLeaving = state?.pod.terminating || state?.container.state === 'terminated';
      const everyUs = one.lines.hasPrinted ? printingEveryUs : silentEveryUs;
      if ((isLeaving && one.failure === null) || nowUs - one.triedUs >= everyUs) this.#start(one);
    }
  }

  /** Reads every log up to now. */
  async readAll(): Promise<void> {
    await Promise.all(
      this.#refresh().map(async (one) => {
        await one.reading;
        this.#start(one);
        await one.reading;
      }),
    );
  }

  /** Whether the lines that were printed before this moment have been read. */
  hasReadSince(atUs: number): boolean {
    return [...this.#present].every((one) => !one.lines.hasPrinted || !isBehind(one, atUs));
  }

  /** The workloads that have printed event lines. */
  printing(): readonly string[] {
    const all = [...this.#followed.values()].map(({ lines }) => lines);
    return [...new Set(all.flatMap(({ hasPrinted, workload }) => (hasPrinted ? workload : [])))];
  }

  /** Waits for the reads in flight, and stores what is missing of the time before `untilUs`. */
  async close(untilUs: number | null): Promise<void> {
    await Promise.all([...this.#present].map(({ reading }) => reading));
    for (const one of this.#refresh()) {
      if (one.readToEnd !== null) one.lines.endInstance(one.triedUs);
      else if (one.failure !== null && isBehind(one, untilUs ?? Infinity)) {
        one.lines.giveUp(one.failure, null);
      }
    }
    const all = [...this.#followed.values()].map(({ lines }) => lines);
    const kindOf = ({ workload, container }: ContainerLines) => `${workload} ${container}`;
    const printing = new Set(all.filter(({ hasPrinted }) => hasPrinted).map(kindOf));
    const read = new Set(all.filter(({ lastRead }) => lastRead !== null).map(kindOf));
    for (const lines of all) {
      lines.close(printing.has(kindOf(lines)) || (printing.size > 0 && !read.has(kindOf(lines))));
    }
  }

  /** Adds the containers that have started, and gives up those whose pod is gone. */
  #refresh(): readonly Followed[] {
    for (const pod of this.#context.pods()) {
      for (const { name, state, restarts, lastExit } of pod.containers) {
        const key = `${pod.uid}/${name}`;
        const hasStarted = state !== 'waiting' || restarts > 0 || lastExit !== null;
        if (!hasStarted || this.#followed.has(key)) continue;
        const one: Followed = {
          uid: pod.uid,
          lines: new ContainerLines(this.#sink, pod, name),
          position: null,
          reading: null,
          triedUs: -Infinity,
          failure: null,
          readToEnd: null,
        };
        this.#followed.set(key, one);
        this.#present.add(one);
      }
    }
    for (const one of this.#present) {
      if (one.reading !== null || this.#stateOf(one) !== null) continue;
      const nowUs = this.#context.recorder.nowUs();
      this.#present.delete(one);
      if (one.readToEnd === null) one.lines.giveUp('the pod was deleted', nowUs);
      else one.lines.endInstance(nowUs);
    }
    return [...this.#present];
  }

  #stateOf({ uid, lines }: Followed): { pod: PodState; container: ContainerState } | null {
    const pod = this.#context.recorder.world.pods.get(uid)?.pod;
    const container = pod?.containers.find(({ name }) => name === lines.container);
    return pod && container ? { pod, container } : null;
  }

  #start(one: Followed): void {
    const state = this.#stateOf(one);
    if (one.reading !== null || state === null) return;
    const { pod, container } = state;
    const hasEnded = container.state === 'terminated' || container.reason === 'CrashLoopBackOff';
    if (hasEnded && one.readToEnd === container.restarts) return;
    one.reading = this.#read(one, pod, container, hasEnded).finally(() => {
      one.reading = null;
    });
  }

  async #read(
    one: Followed,
    pod: PodState,
    { name, restarts }: ContainerState,
    hasEnded: boolean,
  ): Promise<void> {
    const { provider, recorder, signal, isBeforeFaults } = this.#context;
    const fromUs = recorder.nowUs();
    one.triedUs = fromUs;
    one.readToEnd = null;
    try {
      const read = await provider.readLog(pod, name, { after: one.position, restarts }, signal);
      one.lines.take(read, { fromUs, toUs: recorder.nowUs() }, isBeforeFaults());
      one.position = read.position;
      one.failure = null;
      if (hasEnded && read.position.restarts <= restarts) one.readToEnd = restarts;
    } catch (error) {
      if (signal.aborted) {
        one.failure ??= 'the run ended';
        return;
      }
      one.failure = describeError(error);
      this.#sink.store.addFailedRead(fromUs, `${pod.name}/${name}: ${one.failure}`);
    }
  }
}

function isBehind({ lines, readToEnd }: Followed, atUs: number): boolean {
  return readToEnd === null && (lines.lastRead?.fromUs ?? -Infinity) < atUs;
}
