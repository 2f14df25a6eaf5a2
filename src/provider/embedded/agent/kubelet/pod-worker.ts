import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError } from '../../../../model/errors.ts';
import { finishedAtReboot, waitingStatus } from '../container/container-record.ts';
import { ContainerRunner } from '../container/container-runner.ts';
import { podStopped } from '../controllers/deletion.ts';
import { placePod } from '../controllers/scheduler.ts';
import type { Sandbox } from '../image/sandbox.ts';
import { recordEvent } from '../store/kube-events.ts';
import type { Container, ContainerStatus, Pod } from '../store/pod-objects.ts';
import { type NodeContext, nextChange, pause } from './node-context.ts';
import { folders } from './node-files.ts';
import { initPolicy, isSidecar } from './pod-facts.ts';
import { sandboxFor } from './pod-sandbox.ts';
import { podStatus } from './pod-status.ts';
import { GracePeriod, stopInOrder } from './termination.ts';
import { MountError } from './volume-files.ts';
import { type MountedVolume, mountVolumes } from './volumes.ts';

/** The kubelet's worker for one pod, from scheduling until its last container has ended. */
export class PodWorker {
  readonly pod: Pod;
  /** Settles when no container of the pod runs any more and its sandbox is gone. */
  readonly ended: Promise<void>;
  readonly #node: NodeContext;
  readonly #startDelayMs: number;
  /** The status of its containers before the machine lost power. */
  readonly #earlier: readonly ContainerStatus[];
  /** The last status of the containers that the restart policy does not start again after that. */
  readonly #finished: readonly ContainerStatus[];
  readonly #terminating = new AbortController();
  readonly #grace = new GracePeriod();
  readonly #runners = new Map<string, ContainerRunner>();
  #sandbox: Sandbox | null = null;
  #startedAt: string | null = null;
  #unschedulable: string | null = null;
  #silent = false;
  #off = false;
  #initialized = false;
  #stopped = false;
  #done = false;

  /**
   * A pod that already has a node was on a machine that lost power and is back.
   * @param startDelayMs the wait between the pod's sandbox and its first container
   */
  constructor(node: NodeContext, pod: Pod, startDelayMs: number) {
    this.#node = node;
    this.#startDelayMs = startDelayMs;
    const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
    this.#earlier = pod.spec.nodeName ? [...initContainerStatuses, ...containerStatuses] : [];
    this.#finished = finishedAtReboot(pod, this.#earlier);
    this.pod = pod;
    this.ended = this.#run().catch((error: unknown) => {
      const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
      node.log(`pod ${pod.metadata.name}: ${message}`);
    });
  }

  /** Null before it is created. */
  get sandbox(): Sandbox | null {
    return this.#sandbox;
  }

  runner(container: string): ContainerRunner | undefined {
    return this.#runners.get(container);
  }

  /** Begins to stop the pod. Calling it again can only shorten the time until SIGKILL. */
  terminate(graceSeconds: number): void {
    this.#grace.shorten(graceSeconds);
    this.#terminating.abort();
    if (this.#done) void this.#finish();
  }

  /**
   * Whether the machine lost its power. This worker has then ended, and another one will continue
   * with the pod.
   */
  get isOff(): boolean {
    return this.#off;
  }

  get hasStopped(): boolean {
    return this.#stopped;
  }

  /**
   * While silent, the worker reports nothing about the pod; afterwards it reports the present
   * state.
   */
  setSilent(silent: boolean): void {
    this.#silent = silent;
    if (!silent) this.#publish();
  }

  /**
   * The machine loses power: nobody is warned, and nothing is reported. Data on the pod's claims
   * and volumes stays.
   * @returns the address that must not answer any more; null when the pod has none
   */
  async powerOff(): Promise<string | null> {
    this.#silent = true;
    // These phases are final: no kubelet runs such a pod again (kubernetes.io, "Pod Lifecycle").
    const { phase } = this.pod.status;
    if (phase === 'Succeeded' || phase === 'Failed') return null;
    this.#off = true;
    const ip = this.#sandbox?.ip ?? null;
    await this.#sandbox?.unplug();
    this.#terminating.abort();
    this.#grace.end();
    for (const runner of this.#runners.values()) runner.kill();
    await this.ended;
    return ip;
  }

  async #run(): Promise<void> {
    try {
      if (await this.#schedule()) await this.#runContainers();
    } catch (error) {
      if (this.#terminating.signal.aborted) throw error;
      this.#node.fail(`start pod ${this.pod.metadata.name}`, error);
    } finally {
      await this.#tearDown();
    }
  }

  /** Waits for a node that can take the pod; false when the pod is deleted first. */
  async #schedule(): Promise<boolean> {
    const { store, machines } = this.#node;
    await new Promise((resolve) => setImmediate(resolve)); // the controllers' pass binds new claims
    while (!this.#terminating.signal.aborted) {
      const { nodeName } = this.pod.spec;
      const place = nodeName === undefined ? placePod(store, this.pod) : { node: nodeName };
      if ('node' in place) {
        this.pod.spec.nodeName = place.node;
        this.#unschedulable = null;
        this.#startedAt = this.pod.status.startTime ?? store.now();
        // The scheduler may not know yet that the machine is gone; its kubelet then does nothing.
        await Promise.race([machines.whenUp(place.node), this.#aborted()]);
        this.#publish();
        return !this.#terminating.signal.aborted;
      }
      if (this.#unschedulable !== place.why) {
        this.#unschedulable = place.why;
        recordEvent(store, this.pod, 'Warning', 'FailedScheduling', place.why);
        this.#publish();
      }
      await nextChange(store, 1000, this.#terminating.signal);
    }
    return false;
  }

  async #runContainers(): Promise<void> {
    const { pod } = this;
    if (pod.spec.restartPolicy === 'Never' && this.#finished.length > 0) {
      this.#initialized = pod.spec.containers.some(
        ({ name }) => this.#finishedStatus(name)?.state.terminated,
      );
      return this.#publish();
    }
    this.#sandbox = await sandboxFor(this.#node, pod, this.#terminating.signal);
    if (!this.#sandbox) return;
    this.#publish();
    await pause(this.#startDelayMs, this.#terminating.signal);
    const volumes = await this.#volumes();
    if (!volumes) return;
    const running: Promise<void>[] = [];
    for (const container of pod.spec.initContainers ?? []) {
      const sidecar = isSidecar(container);
      const runner = this.#runner(container, volumes, sidecar ? 'Always' : initPolicy(pod));
      const done = runner.run();
      if (sidecar) running.push(done);
      await Promise.race([sidecar ? this.#started(runner) : done, this.#aborted()]);
      if (this.#terminating.signal.aborted) return this.#stop([...running, done]);
      const failed = runner.status.state.terminated?.exitCode !== 0;
      if (sidecar || !failed) continue;
      this.#publish(); // restartPolicy Never: the pod has failed
      return this.#stop(running);
    }
    this.#initialized = true;
    const main = pod.spec.containers.filter(({ name }) => !this.#finishedStatus(name));
    for (const container of main) {
      const policy = pod.spec.restartPolicy ?? 'Always';
      const runner = this.#runner(container, volumes, policy);
      running.push(runner.run());
      // As in the kubelet, a postStart hook delays the containers after it.
      await Promise.race([runner.firstStart, this.#aborted()]);
      if (this.#terminating.signal.aborted) break;
    }
    this.#publish();
    await Promise.race([Promise.all(running.slice(this.#sidecars.length)), this.#aborted()]);
    await this.#stop(running); // sidecars outlive the others by this
  }

  #runner(
    container: Container,
    volumes: ReadonlyMap<string, MountedVolume>,
    restart: 'Always' | 'OnFailure' | 'Never',
  ): ContainerRunner {
    if (!this.#sandbox) throw new Error('a container needs its sandbox first');
    const runner = new ContainerRunner({
      node: this.#node,
      pod: this.pod,
      container,
      restart,
      sandbox: this.#sandbox,
      volumes,
      earlier: this.#earlier.find(({ name }) => name === container.name) ?? null,
      onChange: () => this.#publish(),
    });
    this.#runners.set(container.name, runner);
    return runner;
  }

  /**
   * Waits until everything exists that the volumes refer to; null when the pod is deleted first.
   */
  async #volumes(): Promise<Map<string, MountedVolume> | null> {
    const { store, rootless, disks } = this.#node;
    await disks.attach(this.pod);
    while (!this.#terminating.signal.aborted) {
      try {
        return mountVolumes(store, this.pod, !rootless);
      } catch (error) {
        if (!(error instanceof MountError)) throw error;
        recordEvent(store, this.pod, 'Warning', 'FailedMount', error.message);
        await nextChange(store, 2000, this.#terminating.signal);
      }
    }
    return null;
  }

  async #started(runner: ContainerRunner): Promise<void> {
    while (!runner.status.started && !this.#terminating.signal.aborted) {
      await nextChange(this.#node.store, 50, this.#terminating.signal);
    }
  }

  async #stop(running: readonly Promise<void>[]): Promise<void> {
    this.#grace.begin(this.pod.spec.terminationGracePeriodSeconds ?? 30);
    await stopInOrder(this.#runners, this.#sidecars, this.#grace.over);
    await Promise.all(running);
  }

  async #tearDown(): Promise<void> {
    this.#grace.cancel();
    await this.#sandbox?.remove();
    this.#done = true;
    if (this.#terminating.signal.aborted) await this.#finish();
  }

  /** Everything has stopped and the pod is deleted, so it may disappear from the API. */
  async #finish(): Promise<void> {
    this.#grace.cancel();
    if (this.#silent) return; // whoever restores the machine or its network goes on from here
    const isFirst = !this.#stopped;
    this.#stopped = true;
    this.#publish();
    podStopped(this.#node.store, this.pod);
    // Each change of a deleted pod leads here, and two removals at once can make each other fail.
    if (!isFirst) return;
    const folder = join(folders.pods, this.pod.metadata.uid);
    await rm(folder, { recursive: true, force: true }).catch((error: unknown) =>
      this.#node.log(describeError(error)),
    );
  }

  /** The names of the init containers that keep running next to the others. */
  get #sidecars(): readonly string[] {
    return (this.pod.spec.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
  }

  #aborted(): Promise<void> {
    const { signal } = this.#terminating;
    return new Promise((resolve) => {
      if (signal.aborted) resolve();
      else signal.addEventListener('abort', () => resolve(), { once: true });
    });
  }

  #statuses(containers: readonly Container[]): ContainerStatus[] {
    const reason = this.pod.spec.initContainers?.length ? 'PodInitializing' : 'ContainerCreating';
    return containers.map(
      (container) =>
        structuredClone(this.#runners.get(container.name)?.status) ??
        this.#finishedStatus(container.name) ??
        waitingStatus(container, reason),
    );
  }

  #finishedStatus(container: string): ContainerStatus | undefined {
    return this.#finished.find(({ name }) => name === container);
  }

  #publish(): void {
    if (this.#silent) return;
    const status = podStatus(
      this.pod,
      {
        scheduled: this.#startedAt !== null,
        unschedulable: this.#unschedulable,
        ip: this.#sandbox?.ip ?? null,
        startedAt: this.#startedAt,
        initialized: this.#initialized || !this.pod.spec.initContainers?.length,
        stopped: this.#stopped,
        init: this.#statuses(this.pod.spec.initContainers ?? []),
        main: this.#statuses(this.pod.spec.containers),
        sidecars: this.#sidecars,
      },
      this.#node.store.now(),
    );
    if (JSON.stringify(status) === JSON.stringify(this.pod.status)) return;
    this.pod.status = status;
    this.#node.store.changed(this.pod);
  }
}
