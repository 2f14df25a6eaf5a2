import { formatMs } from '../../../model/duration.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import { type PodState, workloadOf } from '../../../model/kube/pod.ts';
import type { RunContext } from '../../context.ts';
import { clusterDelay } from '../../setup/start/infrastructure-failure.ts';
import { listEvents } from '../../setup/start/kube-events.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';

type Context = Pick<RunContext, 'recorder' | 'provider' | 'signal' | 'setup'>;

/** A rollout may take this long, and its deadline and `minReadySeconds` again for each pod. */
const overallMs = 3_600_000;
/** How long the cluster may work on one pod: the default of `progressDeadlineSeconds`. */
const maxClusterDelayMs = 600_000;
/** Host stalls move a deadline by at most its own length, or this if it is shorter. */
const maxStallMs = 120_000;
const listEventsEveryMs = 1000;
/** The old pod, the new one and one retry. More pods of one name are a loop. */
const maxPodsPerName = 3;

/** What is remembered of a pod; times are µs since run start. */
interface Followed {
  readonly name: string;
  readonly seenUs: number;
  readonly minReadyMs: number;
  readonly milestones: Set<string>;
  readySinceUs: number | null;
  terminatingSinceUs: number | null;
}

/**
 * Follows a rollout from now on. It needs only the pods, so their controller does not matter. Each
 * milestone of a pod counts once, so that a crash loop is no progress.
 */
export class RolloutProgress {
  /** When it last made progress, µs since run start. */
  lastUs: number;
  readonly #context: Context;
  readonly #withinMs: number;
  readonly #startUs: number;
  readonly #pods = new Map<string, Followed>();
  #stalledMs: () => number;
  #scanned: number;
  #listedUs = Number.NEGATIVE_INFINITY;
  #overallMs = overallMs;
  #isFirstPoll = true;

  constructor(context: Context, withinMs: number) {
    this.#context = context;
    this.#withinMs = withinMs;
    this.#startUs = context.recorder.nowUs();
    this.#scanned = context.recorder.events.length;
    this.lastUs = this.#startUs;
    this.#stalledMs = this.#stallsFromNow();
  }

  /**
   * Takes the pods' present state, and says whether the deadline has passed without progress.
   * @throws InfrastructureError at the overall deadline, because being slow is no failure
   */
  async isStalled(pods: readonly PodState[]): Promise<boolean> {
    const signs = [
      ...pods.map((pod) => this.#advances(pod)),
      this.#hasPodGone(pods),
      this.#hasTransferred(),
      await this.#isClusterWorking(pods),
    ];
    this.#isFirstPoll = false;
    if (signs.includes(true)) this.advance();
    const idleMs = this.#msSince(this.lastUs);
    const isLate = idleMs >= this.#withinMs && idleMs >= this.#withinMs + this.#stalledMs();
    // A pod that had crashed may yet stay ready. Its next crash ends this.
    if (isLate && !pods.some((pod) => this.#awaitsMinReady(pod))) return true;
    if (this.#msSince(this.#startUs) < this.#overallMs) return false;
    throw new InfrastructureError(
      `the rollout was still under way after ${formatMs(this.#overallMs)}; test with fewer pods, less data or shorter grace periods`,
    );
  }

  /** Counts this moment as progress. */
  advance(): void {
    this.lastUs = this.#context.recorder.nowUs();
    this.#stalledMs = this.#stallsFromNow();
  }

  /** The time until the deadline, unless the rollout makes progress. */
  leftMs(): number {
    return this.#withinMs + this.#stalledMs() - this.#msSince(this.lastUs);
  }

  #advances(pod: PodState): boolean {
    const followed = this.#follow(pod);
    if (followed === null) return false;
    const { milestones, minReadyMs } = followed;
    const nowUs = this.#context.recorder.nowUs();
    if (!pod.ready && followed.readySinceUs !== null) milestones.add('unready again');
    followed.readySinceUs = pod.ready ? (followed.readySinceUs ?? nowUs) : null;
    if (pod.terminating) followed.terminatingSinceUs ??= nowUs;
    const { readySinceUs, terminatingSinceUs } = followed;
    const reached = milestonesOf(pod);
    // A pod that was ready from the start is an old one.
    if (readySinceUs !== null && (this.#isFirstPoll || this.#msSince(readySinceUs) >= minReadyMs)) {
      reached.push('available');
    }
    const isNew = reached.some((one) => !milestones.has(one));
    for (const one of reached) milestones.add(one);
    const isInGrace =
      terminatingSinceUs !== null &&
      this.#msSince(terminatingSinceUs) < 1000 * (pod.graceSeconds ?? 0);
    return isNew || isInGrace || (this.#awaitsMinReady(pod) && !milestones.has('unready again'));
  }

  /** Null for a pod that has been created too often. */
  #follow(pod: PodState): Followed | null {
    const known = this.#pods.get(pod.uid);
    if (known) return known;
    const namesakes = [...this.#pods.values()].filter(({ name }) => name === pod.name);
    if (namesakes.length >= maxPodsPerName) return null;
    const followed: Followed = {
      name: pod.name,
      seenUs: this.#context.recorder.nowUs(),
      minReadyMs: minReadyMsOf(this.#context, pod),
      milestones: new Set(),
      readySinceUs: null,
      terminatingSinceUs: null,
    };
    this.#pods.set(pod.uid, followed);
    if (this.#isFirstPoll) this.#overallMs += this.#withinMs + followed.minReadyMs;
    return followed;
  }

  #awaitsMinReady({ uid, ready }: PodState): boolean {
    return ready && this.#pods.get(uid)?.milestones.has('available') === false;
  }

  #hasPodGone(pods: readonly PodState[]): boolean {
    const gone = [...this.#pods].filter(
      ([uid, { milestones }]) => !milestones.has('gone') && pods.every((pod) => pod.uid !== uid),
    );
    for (const [, { milestones }] of gone) milestones.add('gone');
    return gone.length > 0;
  }

  /** Whether a load or a sync has advanced since the last poll (data/transfers.ts). */
  #hasTransferred(): boolean {
    const { events } = this.#context.recorder;
    const fresh = events.slice(this.#scanned);
    this.#scanned = events.length;
    return fresh.some(({ kind }) => kind === 'transfer');
  }

  /** Whether an image is being pulled, a volume attached or a node added. Only Events show that. */
  async #isClusterWorking(pods: readonly PodState[]): Promise<boolean> {
    const starting = pods.filter((pod) => {
      const seenUs = this.#pods.get(pod.uid)?.seenUs;
      return seenUs !== undefined && this.#msSince(seenUs) < maxClusterDelayMs && isUnstarted(pod);
    });
    if (starting.length === 0 || this.#msSince(this.#listedUs) < listEventsEveryMs) return false;
    const events = await listEvents(this.#context);
    this.#listedUs = this.#context.recorder.nowUs();
    return starting.some((pod) => clusterDelay(pod, events) !== null);
  }

  #stallsFromNow(): () => number {
    return stallExtension(this.#context, Math.max(this.#withinMs, maxStallMs));
  }

  #msSince(us: number): number {
    return (this.#context.recorder.nowUs() - us) / 1000;
  }
}

function milestonesOf({ nodeName, ready, terminating, containers }: PodState): string[] {
  return [
    'created',
    ...(nodeName === null ? [] : ['scheduled']),
    ...(ready ? ['ready'] : []),
    ...(terminating ? ['terminating'] : []),
    // A container that crashes at once may never be seen running.
    ...containers.flatMap(({ name, state, restarts }) =>
      state !== 'waiting' || restarts > 0 ? `${name} started` : [],
    ),
  ];
}

function isUnstarted({ phase, containers }: PodState): boolean {
  return (
    phase === 'Pending' ||
    containers.some(({ state, lastExit }) => state === 'waiting' && lastExit === null)
  );
}

/** The longer of the old and the new set-up's, because either may be deployed. */
function minReadyMsOf({ setup }: Context, pod: PodState): number {
  const seconds = [...setup.objects, ...(setup.upgrade?.objects ?? [])]
    .filter(({ metadata }) => metadata.name === workloadOf(pod))
    .map(({ spec }) => Number(asMap(spec).minReadySeconds ?? 0));
  return 1000 * Math.max(0, ...seconds);
}
