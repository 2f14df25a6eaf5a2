import { containersIn } from '../../../../kube/resolved/containers.ts';
import { whyNoStandIn } from '../../image-scripts.ts';
import type { Image } from '../image/images.ts';
import type { Sandbox } from '../image/sandbox.ts';
import { type NodeContext, nextChange, pause } from '../kubelet/node-context.ts';
import type { MountedVolume } from '../kubelet/volumes.ts';
import { recordEvent } from '../store/kube-events.ts';
import type { Container, ContainerStatus, Pod, ProbeAction } from '../store/pod-objects.ts';
import { type ExecOutcome, execInContainer, probesIn } from './container-exec.ts';
import { type Instance, launch, newLog } from './container-launch.ts';
import type { ContainerLog } from './container-log.ts';
import { type ContainerProbes, startProbes } from './container-probes.ts';
import { StartError } from './container-process.ts';
import { ContainerRecord } from './container-record.ts';
import { stopInstance } from './container-stop.ts';
import { ContainerConfigError } from './environment.ts';
import { attempt } from './probe-attempt.ts';
import { RestartBackoff } from './restart-backoff.ts';

const hookTimeoutMs = 24 * 3_600_000;
const foreverMs = 2 ** 31 - 1;
const killedCode = 137;

interface RunnerOptions {
  readonly node: NodeContext;
  readonly pod: Pod;
  readonly container: Container;
  readonly restart: 'Always' | 'OnFailure' | 'Never';
  readonly sandbox: Sandbox;
  readonly volumes: ReadonlyMap<string, MountedVolume>;
  /** The container's status before its machine lost power; null when there is none. */
  readonly earlier: ContainerStatus | null;
  readonly onChange: () => void;
}

/** Runs one container for its pod's whole life: start, probes, restarts with back-off, stop. */
export class ContainerRunner {
  readonly #record: ContainerRecord;
  /** Settles when the first instance has started, or will not start for now. */
  readonly firstStart: Promise<void>;
  readonly #options: RunnerOptions;
  #backoff = new RestartBackoff();
  #isProbeKill = false;
  #restartDelay: { readonly ms: number; readonly end: AbortSignal } | null = null;
  readonly #stopping = new AbortController();
  #firstStarted = () => {};
  #instance: Instance | null = null;
  #probes: ContainerProbes | null = null;
  #starting: Promise<void> = Promise.resolve();
  #log: ContainerLog | null = null;
  #previousLog: ContainerLog | null = null;
  #attempts = 0;

  constructor(options: RunnerOptions) {
    this.#options = options;
    this.firstStart = new Promise((resolve) => {
      this.#firstStarted = resolve;
    });
    const { earlier } = options;
    this.#record = new ContainerRecord(options.container, earlier, () => options.onChange());
    this.#attempts = this.#record.status.restartCount;
    // The start after a reboot is a main container's first restart, so the next one must wait.
    const isMain = options.pod.spec.containers.some(({ name }) => name === options.container.name);
    if (isMain && this.#record.status.lastState.terminated) this.#backoff.restarted(Date.now());
  }

  /** Resolves when the container will not be started again, because of its policy or `stop`. */
  async run(): Promise<void> {
    const { node, pod, container } = this.#options;
    try {
      for (;;) {
        const image = await this.#image();
        if (!image || this.#stopping.signal.aborted) return;
        const exitCode = await this.#runInstance(image);
        if (exitCode === null && this.#stopping.signal.aborted) return;
        this.#firstStarted();
        if (this.#restartDelay) await pause(this.#restartDelay.ms, this.#restartDelay.end);
        this.#restartDelay = null;
        // A probe's kill is a failure even if the container then exits with 0.
        if (this.#stopping.signal.aborted || !this.#restarts(this.#isProbeKill ? 1 : exitCode))
          return;
        const delayMs = this.#backoff.delayAfterExitMs(Date.now(), this.#isProbeKill);
        this.#isProbeKill = false;
        if (delayMs > 0) {
          const message = `back-off ${delayMs < 60_000 ? `${delayMs / 1000}s` : `${delayMs / 60_000}m`} restarting failed container=${container.name} pod=${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})`;
          recordEvent(node.store, pod, 'Warning', 'BackOff', message);
          this.#record.waiting('CrashLoopBackOff', message);
          await pause(delayMs, this.#stopping.signal);
          if (this.#stopping.signal.aborted) return;
        }
        this.#backoff.restarted(Date.now());
        this.#record.status.restartCount++;
      }
    } finally {
      this.#firstStarted();
    }
  }

  /**
   * Stops the container: preStop hook, SIGTERM, and SIGKILL when `kill` aborts, but never within
   * two seconds of the SIGTERM. From the call on it is not restarted; the SIGTERM waits for
   * `turn`, but the hook does not.
   */
  async stop(kill: AbortSignal, turn?: Promise<unknown>): Promise<void> {
    this.#stopping.abort();
    await this.#starting.catch(() => {});
    this.#probes?.terminating();
    const instance = this.#instance;
    if (instance) await this.#end(instance, kill, turn);
    await turn;
  }

  /** The next restart counts as the first, and waits for `ms` or until the result is aborted. */
  delayRestart(ms: number): AbortController {
    const early = new AbortController();
    this.#backoff = new RestartBackoff();
    this.#restartDelay = { ms, end: AbortSignal.any([early.signal, this.#stopping.signal]) };
    return early;
  }

  /** The power is gone: the process gets no warning, and nothing is restarted. */
  kill(): void {
    this.#stopping.abort();
    this.#instance?.process.signal('SIGKILL');
  }

  get status(): ContainerStatus {
    return this.#record.status;
  }

  log(previous: boolean): ContainerLog | null {
    return previous ? this.#previousLog : this.#log;
  }

  /** Runs a command in the present instance; null when there is none. */
  exec(
    argv: readonly string[],
    options: {
      readonly stdin?: Uint8Array;
      readonly timeoutMs: number;
      readonly tailBytes?: number | undefined;
      readonly signal?: AbortSignal;
    },
  ): Promise<ExecOutcome> | null {
    if (!this.#instance) return null;
    return execInContainer(this.#options.node.tools, this.#instance.exec, argv, options);
  }

  /** The present instance's PID 1 as the node sees it; null when none runs. */
  get pid(): number | null {
    return this.#instance?.process.pid ?? null;
  }

  /** @returns the exit code; null when it could not be started */
  async #runInstance(image: Image): Promise<number | null> {
    let begun = () => {};
    this.#starting = new Promise((resolve) => {
      begun = resolve;
    });
    const { node, pod, container } = this.#options;
    const startedAt = node.store.now();
    try {
      const instance = await this.#launch(image);
      if (!instance) return null;
      this.#instance = instance;
      begun();
      void this.#afterStart(instance, image);
      const exitCode = await instance.process.exited;
      this.#instance = null;
      this.#probes?.stop();
      // Only a fault sends SIGKILL, and it waits for the restart.
      if (exitCode !== killedCode && this.#leavesOut(image, `exited with ${exitCode}`))
        return await this.#idle(startedAt);
      if (exitCode > 0 && exitCode < 128) {
        image.inspect(this.#log?.tail ?? '', container.volumeMounts ?? []);
        image.commandFailed([...(container.command ?? []), ...(container.args ?? [])]);
      }
      this.#record.terminated(exitCode, startedAt, node.store.now());
      return exitCode;
    } catch (error) {
      const { store, fail } = node;
      const message = error instanceof Error ? error.message : String(error);
      if (!(error instanceof StartError) && !this.#stopping.signal.aborted)
        fail(`start container ${this.status.name} of pod ${pod.metadata.name}`, error);
      begun();
      if (this.#leavesOut(image, 'did not start')) return await this.#idle(startedAt);
      recordEvent(store, pod, 'Warning', 'Failed', `Error: ${message}`);
      this.#record.terminated(128, startedAt, node.store.now(), { reason: 'StartError', message });
      return 128;
    } finally {
      begun();
    }
  }

  /**
   * Whether the pod goes on without this container, which then counts as running and ready. A gap in
   * our imitation of its program must not fail the set-up.
   */
  #leavesOut({ isImitation }: Image, what: string): boolean {
    const { node, container, restart } = this.#options;
    if (!isImitation || restart !== 'Always' || this.#stopping.signal.aborted) return false;
    this.#probes?.stop();
    node.notTested(
      `container ${container.name}, because embedded's stand-in for ${container.image} ${what}; the provider kind runs the real one`,
    );
    const state = { running: this.status.state.running ?? { startedAt: node.store.now() } };
    this.#record.set({ state, started: true, ready: true });
    this.#firstStarted();
    return true;
  }

  /** Stands for a container that is left out, until its pod stops. */
  async #idle(startedAt: string): Promise<number> {
    await pause(foreverMs, this.#stopping.signal);
    this.#record.terminated(0, startedAt, this.#options.node.store.now());
    return 0;
  }

  /** Tries until the container can be configured; null when the pod stops first. */
  async #launch(image: Image): Promise<Instance | null> {
    const { node, pod, container, sandbox, volumes } = this.#options;
    while (!this.#stopping.signal.aborted) {
      const log = newLog(pod, container, this.#attempts, this.status.restartCount);
      log.onLine = image.watch;
      try {
        const launched = launch({
          node,
          pod,
          container,
          image,
          sandbox,
          volumes,
          attempt: this.#attempts++,
          log,
        });
        this.#keepLog(log);
        return await launched;
      } catch (error) {
        log.end();
        if (!(error instanceof ContainerConfigError)) throw error;
        recordEvent(node.store, pod, 'Warning', 'Failed', `Error: ${error.message}`);
        this.#record.waiting('CreateContainerConfigError', error.message);
        this.#firstStarted();
        await nextChange(node.store, 5000, this.#stopping.signal);
      }
    }
    return null;
  }

  /** Keeps the logs of the present instance and the one before it, as the kubelet does. */
  #keepLog(log: ContainerLog): void {
    if (this.#log) {
      this.#previousLog?.remove();
      this.#previousLog = this.#log;
    }
    this.#log = log;
  }

  /** Runs the postStart hook; then the container counts as running and its probes begin. */
  async #afterStart(instance: Instance, image: Image): Promise<void> {
    const { node, pod, container } = this.#options;
    const startedAt = node.store.now();
    const containerStartMs = performance.now();
    const hook = container.lifecycle?.postStart;
    if (hook) {
      const ended = new AbortController();
      void instance.process.exited.then(() => ended.abort());
      const outcome = await this.#attempt(hook, hookTimeoutMs, ended.signal);
      if (this.#instance !== instance) return;
      if (!outcome.ok) {
        if (this.#leavesOut(image, 'failed its postStart hook')) return;
        image.commandFailed(hook.exec?.command);
        const message = `PostStartHook failed: ${outcome.message}`;
        recordEvent(node.store, pod, 'Warning', 'FailedPostStartHook', message);
        await this.#end(instance, AbortSignal.timeout(this.#graceMs(undefined)));
        return;
      }
    }
    this.#record.running(
      startedAt,
      `embedded://${pod.metadata.uid}.${container.name}.${this.#attempts}`,
    );
    const exec = probesIn(node.tools, instance.exec, instance.process.exited);
    this.#probes = startProbes({
      store: node.store,
      pod,
      container,
      containerStartMs,
      attempt: (probe, timeoutMs, signal) => attempt({ pod, exec }, probe, timeoutMs, signal),
      onStarted: () => this.#record.set({ started: true }),
      onReady: (ready) => {
        if (ready || !this.#leavesOut(image, 'failed a probe')) this.#record.set({ ready });
      },
      onDead: (probe) => {
        if (this.#stopping.signal.aborted || this.#leavesOut(image, 'failed a probe')) return;
        image.commandFailed(probe.exec?.command);
        this.#isProbeKill = true;
        this.#probes?.terminating();
        const graceMs = this.#graceMs(probe.terminationGracePeriodSeconds);
        void this.#end(instance, AbortSignal.timeout(graceMs));
      },
    });
    this.#options.onChange();
    this.#firstStarted();
  }

  #end(instance: Instance, kill: AbortSignal, turn?: Promise<unknown>): Promise<void> {
    const { node, pod, container } = this.#options;
    return stopInstance({
      process: instance.process,
      stopSignal: instance.stopSignal,
      kill,
      turn,
      preStop: container.lifecycle?.preStop ?? null,
      attempt: (hook, signal) => this.#attempt(hook, hookTimeoutMs, signal),
      onHookFailure: (message) =>
        recordEvent(node.store, pod, 'Warning', 'FailedPreStopHook', message, container.name),
    });
  }

  #attempt(action: ProbeAction, timeoutMs: number, signal: AbortSignal) {
    const exec = async (argv: readonly string[], limitMs: number, stop: AbortSignal) => {
      const outcome = await this.exec(argv, { timeoutMs: limitMs, signal: stop });
      if (!outcome) return { exitCode: 1, output: 'the container is not running', timedOut: false };
      const output = Buffer.concat([outcome.stdout, outcome.stderr]).toString('utf8');
      return { exitCode: outcome.exitCode, output, timedOut: outcome.timedOut };
    };
    return attempt({ pod: this.#options.pod, exec }, action, timeoutMs, signal);
  }

  async #image(): Promise<Image | null> {
    const { node, pod, container } = this.#options;
    const object = { ...pod, metadata: { name: pod.metadata.name } };
    const own = containersIn(object).find(({ name }) => name === container.name);
    const why = own && whyNoStandIn(own, node.store.list('ConfigMap'));
    const image = why
      ? `failed to pull image "${container.image}": ${why}`
      : await node.images.get(container.image);
    if (typeof image !== 'string') return image;
    const failed = (reason: string, message: string) => {
      recordEvent(node.store, pod, 'Warning', 'Failed', `Error: ${reason}`);
      this.#record.waiting(reason, message);
      this.#firstStarted();
    };
    recordEvent(node.store, pod, 'Warning', 'Failed', image);
    if (container.imagePullPolicy === 'Never') failed('ErrImageNeverPull', image);
    else {
      failed('ErrImagePull', image);
      await pause(1000, this.#stopping.signal);
      if (!this.#stopping.signal.aborted) {
        const message = `Back-off pulling image "${container.image}": ErrImagePull: ${image}`;
        recordEvent(node.store, pod, 'Normal', 'BackOff', message);
        this.#record.waiting('ImagePullBackOff', message);
      }
    }
    // The programs on this machine do not change during a run.
    await pause(foreverMs, this.#stopping.signal);
    return null;
  }

  #restarts(exitCode: number | null): boolean {
    const { restart } = this.#options;
    return restart === 'Always' || (restart === 'OnFailure' && exitCode !== 0);
  }

  #graceMs(seconds: number | undefined): number {
    return (seconds ?? this.#options.pod.spec.terminationGracePeriodSeconds ?? 30) * 1000;
  }
}
