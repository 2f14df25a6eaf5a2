/** Replays what the pods of each workload did from a fault on. The run waits by it, and the checker judges by it. */

import { traitsOf } from '../../../fault/catalogue.ts';
import { type JobEvent, workloadNameOf } from '../../../model/application/workload.ts';
import type { Span } from '../../../model/duration.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { FaultName } from '../../../model/fault.ts';
import type { ContainerState, PodState } from '../../../model/kube/pod.ts';
import { isRecycling, recycledRuns, runKey } from './recycling.ts';

/** A container ended, and not because its work was done or its pod was deleted. */
export interface Exit {
  readonly atUs: number;
  /** When the run that ended had begun. */
  readonly startedUs: number;
  /** That run, by `runKey`. */
  readonly run: string;
  readonly pod: string;
  readonly container: string;
  readonly exitCode: number | null;
  readonly reason: string | null;
}

export interface WorkloadTimeline {
  /** `KIND/NAME`. */
  readonly name: string;
  readonly podsBefore: readonly PodState[];
  /** How many of them served. A Job's pod does while it runs, any other while it is ready. */
  readonly servingBefore: number;
  /** Its last exit before the fault. */
  readonly exitBefore: Exit | null;
  readonly exits: readonly Exit[];
  /** The ends of its `recycledRuns`, which count as neither exits nor downtime. */
  readonly recycles: readonly Exit[];
  /** The periods with fewer serving pods than before. One that lasts ends at infinity. */
  readonly down: readonly Span[];
  readonly pods: readonly PodState[];
  /** When each running container was started, by `POD/CONTAINER`. */
  readonly startedUs: ReadonlyMap<string, number>;
  /** The longest of its crashed runs, without the time in which it is known to have worked, µs. */
  readonly longestCrashedUs: number;
  /** It needs at most this long from its start until it uses Redis, µs; infinite when unknown. */
  readonly bootUs: number;
  readonly lastFaultUs: number;
  readonly jobBefore: JobEvent | null;
  readonly job: (JobEvent & { readonly atUs: number }) | null;
}

interface Replay {
  readonly name: string;
  readonly pods: Map<string, PodState>;
  podsBefore: readonly PodState[];
  /** A fault may have given it a new pod, which must serve like the old ones. */
  mayHaveGrown?: true;
  exitBefore: Exit | null;
  readonly exits: Exit[];
  readonly recycles: Exit[];
  readonly down: { fromUs: number; toUs: number }[];
  readonly startedUs: Map<string, number>;
  longestCrashedUs: number;
  bootUs: number;
  jobBefore: WorkloadTimeline['jobBefore'];
  job: WorkloadTimeline['job'];
}

/** The timeline of every workload that is not Redis, from the fault at `fromUs` until `toUs`. */
export function timelinesOf(
  events: readonly RunEvent[],
  { fromUs, toUs }: Span,
): readonly WorkloadTimeline[] {
  const replays = new Map<string, Replay>();
  const byUid = new Map<string, Replay>();
  const replayOf = (name: string): Replay => {
    const replay = replays.get(name) ?? emptyReplay(name);
    replays.set(name, replay);
    return replay;
  };
  const recycled = recycledRuns(events);
  let injectedUs = Number.NEGATIVE_INFINITY;
  const apply = (event: RunEvent): Replay | undefined => {
    if (event.kind === 'fault' && event.stage === 'inject') {
      injectedUs = event.atUs;
      trackGrowth(replays, event.name);
    }
    if (event.kind === 'connections-before') {
      for (const { workload } of event.servers.flatMap(({ workloads }) => workloads)) {
        trackConnected(replays.get(workload), event.atUs);
      }
    }
    if (event.kind === 'job') return Object.assign(replayOf(`Job/${event.name}`), { job: event });
    if (event.kind === 'pod-gone') {
      byUid.get(event.uid)?.pods.delete(event.uid);
      return byUid.get(event.uid);
    }
    const isWorkloadPod = event.kind === 'pod' && event.part === 'other';
    if (!isWorkloadPod && event.kind !== 'client-pod') return undefined;
    const { pod, atUs } = event;
    const replay = replayOf(workloadNameOf(pod));
    const ends = exitsOf(replay, pod, atUs);
    const exits = ends.filter(({ run }) => !recycled.has(run));
    if (atUs >= fromUs) replay.recycles.push(...ends.filter(({ run }) => recycled.has(run)));
    for (const exit of exits) trackCrash(replay, exit, injectedUs, fromUs);
    trackStarts(replay, pod, atUs);
    if (atUs < fromUs) replay.exitBefore = exits.at(-1) ?? replay.exitBefore;
    else replay.exits.push(...exits);
    replay.pods.set(pod.uid, isRecycling(pod, recycled) ? { ...pod, ready: true } : pod);
    byUid.set(pod.uid, replay);
    return replay;
  };
  for (const event of events) {
    const replay = event.atUs > toUs ? undefined : apply(event);
    if (replay === undefined) continue;
    if (event.atUs >= fromUs) {
      trackDowntime(replay, event.atUs);
      continue;
    }
    replay.podsBefore = livePodsOf(replay);
    replay.jobBefore = replay.job;
    // One that is down already may never have another event.
    replay.down.length = 0;
    trackDowntime(replay, fromUs);
  }
  return [...replays.values()].map((replay) => ({
    ...replay,
    lastFaultUs: injectedUs,
    servingBefore: replay.podsBefore.filter(serves).length,
    pods: livePodsOf(replay),
  }));
}

function emptyReplay(name: string): Replay {
  return {
    name,
    pods: new Map(),
    podsBefore: [],
    exitBefore: null,
    exits: [],
    recycles: [],
    down: [],
    startedUs: new Map(),
    longestCrashedUs: 0,
    bootUs: Number.POSITIVE_INFINITY,
    jobBefore: null,
    job: null,
  };
}

function livePodsOf({ pods }: Replay): readonly PodState[] {
  return [...pods.values()].filter(({ terminating }) => !terminating);
}

export function isJob({ name }: Pick<WorkloadTimeline, 'name'>): boolean {
  return name.startsWith('Job/');
}

export function serves(pod: PodState): boolean {
  if (pod.owner?.kind !== 'Job') return pod.ready;
  const runs = ({ state }: ContainerState): boolean => state === 'running';
  const isDone = ({ exitCode }: ContainerState): boolean => exitCode === 0;
  return pod.containers.some(runs) && pod.containers.every((one) => runs(one) || isDone(one));
}

function trackStarts({ pods, startedUs }: Replay, pod: PodState, atUs: number): void {
  for (const { name, state, restarts } of pod.containers) {
    const earlier = pods.get(pod.uid)?.containers.find((one) => one.name === name);
    const isNew = earlier?.state !== 'running' || earlier.restarts !== restarts;
    if (state !== 'running') startedUs.delete(`${pod.name}/${name}`);
    else if (isNew) startedUs.set(`${pod.name}/${name}`, atUs);
  }
}

function trackGrowth(replays: ReadonlyMap<string, Replay>, fault: FaultName): void {
  if (!traitsOf(fault).refusesClients) return;
  for (const replay of replays.values()) replay.mayHaveGrown = true;
}

function trackConnected(replay: Replay | undefined, atUs: number): void {
  if (replay === undefined || replay.startedUs.size === 0) return;
  replay.bootUs = Math.min(replay.bootUs, atUs - Math.min(...replay.startedUs.values()));
}

/** Before a fault only a container's boot time counts, or every fault would need a longer proof. */
function trackCrash(
  replay: Replay,
  { startedUs, atUs }: Exit,
  injectedUs: number,
  fromUs: number,
): void {
  const workedUs = Math.max(0, injectedUs - startedUs - replay.bootUs);
  const ranUs = atUs - startedUs - workedUs;
  if (atUs >= fromUs) replay.longestCrashedUs = Math.max(replay.longestCrashedUs, ranUs);
  else if (startedUs < injectedUs) replay.bootUs = Math.min(replay.bootUs, ranUs);
}

function trackDowntime(replay: Replay, atUs: number): void {
  const last = replay.down.at(-1);
  const wasDown = last?.toUs === Number.POSITIVE_INFINITY;
  if (isDownNow(replay, wasDown)) {
    if (!wasDown) replay.down.push({ fromUs: atUs, toUs: Number.POSITIVE_INFINITY });
  } else if (last && wasDown) last.toUs = atUs;
}

function isDownNow(replay: Replay, wasDown: boolean): boolean {
  const pods = livePodsOf(replay);
  const serving = pods.filter(serves).length;
  if (isJob(replay)) {
    // Between two completions a Job has no pod either, so only a failure begins a downtime.
    const lastExit = replay.exits.at(-1);
    const isNew = lastExit !== undefined && lastExit.atUs > (replay.down.at(-1)?.toUs ?? 0);
    return serving === 0 && replay.job?.state !== 'complete' && (wasDown || isNew);
  }
  // Without a pod in trouble, it was scaled in or its work is done.
  const hasTrouble = pods.some((pod) => !serves(pod) && !isFinished(pod));
  const isNew = replay.podsBefore.length === 0;
  const mustGrow = replay.mayHaveGrown && replay.podsBefore.every(serves);
  const placed = pods.filter(({ nodeName }) => nodeName !== null);
  const added = mustGrow && placed.length > replay.podsBefore.length ? 1 : 0;
  const wanted = Math.max(1, replay.podsBefore.filter(serves).length + added);
  return hasTrouble && (isNew || serving < wanted);
}

/** A bare pod's containers end a moment before its phase says so. */
function isFinished({ phase, owner, containers }: PodState): boolean {
  const hasEnded = containers.length > 0 && containers.every(({ exitCode }) => exitCode === 0);
  return phase === 'Succeeded' || (owner === null && hasEnded);
}

/** How often a container has ended. Code 0 counts only once it is restarted, as it may be done. */
export function timesEnded({ state, restarts, exitCode, reason }: ContainerState): number {
  const hasEnded = state === 'terminated' ? exitCode !== 0 : reason === 'CrashLoopBackOff';
  return restarts + Number(hasEnded);
}

/** The kubelet stops a sidecar once the other containers have ended, so its exit code says nothing. */
function wasStopped({ sidecar, state }: ContainerState, { phase, containers }: PodState): boolean {
  const haveEnded = containers.every((one) => one.sidecar || one.state === 'terminated');
  return state === 'terminated' && (phase === 'Succeeded' || (sidecar === true && haveEnded));
}

function exitsOf(replay: Replay, pod: PodState, atUs: number): readonly Exit[] {
  if (pod.terminating) return [];
  const before = replay.pods.get(pod.uid);
  return pod.containers.flatMap((container) => {
    const earlier = before?.containers.find(({ name }) => name === container.name);
    const ended = wasStopped(container, pod) ? container.restarts : timesEnded(container);
    const count = ended - (earlier ? timesEnded(earlier) : 0);
    const { exitCode = null, reason = null } =
      (container.state === 'terminated' ? container : container.lastExit) ?? {};
    const startedUs = replay.startedUs.get(`${pod.name}/${container.name}`) ?? atUs;
    const exit = { atUs, startedUs, pod: pod.name, container: container.name, exitCode, reason };
    return Array.from({ length: Math.max(0, count) }, (_, at) => ({
      ...exit,
      run: runKey(pod.uid, container.name, ended - count + at),
    }));
  });
}

export function isDown({ down }: WorkloadTimeline): boolean {
  return down.at(-1)?.toUs === Number.POSITIVE_INFINITY;
}

/** Without a readiness probe a container is ready between two crashes, so it must last this long. */
const steadyUs = 5_000_000;
/** One boot may take this many times as long as another. */
const bootSpread = 1.25;

/** Whether it serves, but has not yet clearly outlived its longest crashed run. */
export function isUnproven(timeline: WorkloadTimeline, nowUs: number): boolean {
  const { recycles, pods, startedUs, longestCrashedUs } = timeline;
  // A container that recycles itself never outlives its earlier runs.
  const exits = timeline.exits.filter(
    ({ pod, container, atUs }) =>
      !recycles.some((one) => one.pod === pod && one.container === container && one.atUs > atUs),
  );
  const lastExit = exits.at(-1);
  if (!lastExit || isDown(timeline) || timeline.job?.state === 'complete') return false;
  const starts = pods.flatMap(({ name }) =>
    exits.flatMap(({ container }) => startedUs.get(`${name}/${container}`) ?? []),
  );
  // A Job's proof is its completion.
  const crashedUs = isJob(timeline) || starts.length === 0 ? 0 : longestCrashedUs;
  return nowUs - Math.max(lastExit.atUs, ...starts) < crashedUs * bootSpread + steadyUs;
}

/**
 * Whether it was down between the deadline and the end of a wait. Trouble that only began after the
 * deadline is left to the next wait.
 */
export function missedDeadline(
  { down, exits }: WorkloadTimeline,
  { deadlineUs, atUs }: { readonly deadlineUs: number; readonly atUs: number },
): boolean {
  const troubleUs = Math.min(down[0]?.fromUs ?? Infinity, exits[0]?.atUs ?? Infinity);
  if (atUs < deadlineUs || troubleUs > deadlineUs) return false;
  return down.some(({ fromUs, toUs }) => fromUs <= atUs && toUs > deadlineUs);
}

/** Whether a container that was restarted since the last fault exited after Redis had recovered. */
export function crashedAgain(
  { exits, lastFaultUs }: WorkloadTimeline,
  recoveredUs: number,
): boolean {
  const last = exits.at(-1);
  if (last === undefined || last.atUs < recoveredUs || last.startedUs < lastFaultUs) return false;
  return exits.filter((one) => one.pod === last.pod && one.container === last.container).length > 1;
}

/** Whether it has had no chance to work since Redis recovered, because it was not started again. */
export function awaitsRestart({ exits, pods }: WorkloadTimeline, recoveredUs: number): boolean {
  return exits.every(({ atUs }) => atUs < recoveredUs) && pods.some(isInBackOff);
}

export function isInBackOff({ phase, containers }: PodState): boolean {
  return phase !== 'Failed' && containers.some((one) => timesEnded(one) > one.restarts);
}

export function exitText({ pod, container, exitCode, reason }: Exit): string {
  const how = reason === null || reason === 'Error' || reason === 'Completed' ? '' : ` (${reason})`;
  return `${pod}/${container} exited${exitCode === null ? '' : ` with code ${exitCode}`}${how}`;
}
