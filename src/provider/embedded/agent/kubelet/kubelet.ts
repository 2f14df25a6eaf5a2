import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError } from '../../../../model/errors.ts';
import { providerTraits } from '../../../../model/provider-traits.ts';
import type { ContainerRunner } from '../container/container-runner.ts';
import { podStopped } from '../controllers/deletion.ts';
import { forgetAddress, type Sandbox } from '../image/sandbox.ts';
import { loadCutRules } from '../machines.ts';
import type { AnyObject } from '../store/objects.ts';
import type { Pod } from '../store/pod-objects.ts';
import type { Change } from '../store/store.ts';
import type { NodeContext } from './node-context.ts';
import { folders } from './node-files.ts';
import { isTerminating } from './pod-facts.ts';
import { PodWorker } from './pod-worker.ts';
import { refreshVolumes } from './volumes.ts';

/**
 * The time from a forced delete to the successor's first process on kind (measured: 520 to 530 ms).
 * A sandbox takes 50 ms here, so without this delay a new server would win races that it loses on a
 * cluster, such as the one with the old server's last snapshot.
 */
const realStartMs = providerTraits.embedded.replacementDelayMs;

/** The kubelets of all nodes, with one worker for each pod. */
export class Kubelet {
  readonly #node: NodeContext;
  /** By uid, because a pod deleted by force may still be stopping next to its successor. */
  readonly #workers = new Map<string, PodWorker>();
  /** Addresses that stopped answering when their machine lost power, by node. */
  readonly #unplugged = new Map<string, readonly string[]>();
  /** Until a pod has been deleted, no new one is a replacement, so the set-up starts at once. */
  #startDelayMs = 0;

  constructor(node: NodeContext) {
    this.#node = node;
    node.store.subscribe((object, change) => this.#follow(object, change));
  }

  /** A container of an existing pod; undefined when it has not been created yet. */
  container(pod: Pod, name: string): ContainerRunner | undefined {
    return this.#workers.get(pod.metadata.uid)?.runner(name);
  }

  /** The sandbox of an existing pod; null when it has not been created yet. */
  sandbox(pod: Pod): Sandbox | null {
    return this.#workers.get(pod.metadata.uid)?.sandbox ?? null;
  }

  #follow(object: AnyObject, change: Change): void {
    if (object.kind === 'Pod') this.#followPod(object as Pod, change);
    if (object.kind === 'PersistentVolumeClaim' && change === 'removed') {
      const { disks, log } = this.#node;
      disks.remove(object.metadata.uid).catch((error: unknown) => log(describeError(error)));
    }
    if ((object.kind === 'ConfigMap' || object.kind === 'Secret') && change === 'updated') {
      for (const { pod, hasStopped } of this.#workers.values()) {
        // A stopped pod's folder is being removed, which a new file in it would make fail.
        if (!hasStopped) refreshVolumes(this.#node.store, pod, !this.#node.rootless);
      }
    }
  }

  /**
   * Switches off the machine behind a node, or isolates it. From now on its kubelet neither hears
   * nor says anything.
   */
  async breakNode(name: string, how: 'stop' | 'cut'): Promise<void> {
    const { machines } = this.#node;
    machines.set(name, how === 'stop' ? 'stopped' : 'cut');
    const workers = this.#workersOn(name);
    if (how === 'cut') {
      for (const worker of workers) worker.setSilent(true);
      return this.#sever();
    }
    const addresses = await Promise.all(workers.map((worker) => worker.powerOff()));
    this.#unplugged.set(
      name,
      addresses.filter((ip) => ip !== null),
    );
    await this.#sever();
  }

  /**
   * Brings the machine back. After a loss of power its pods start again, in new sandboxes with new
   * addresses, except those that were deleted meanwhile. After an isolation its kubelet catches up
   * with what it missed.
   */
  async healNode(name: string): Promise<void> {
    const { machines, tools, store } = this.#node;
    if (machines.isUp(name)) return;
    machines.set(name, 'up');
    await this.#sever();
    const addresses = this.#unplugged.get(name) ?? [];
    this.#unplugged.delete(name);
    await Promise.all(addresses.map((ip) => forgetAddress(tools, ip)));
    for (const worker of this.#workersOn(name)) {
      const { pod } = worker;
      if (!store.holds(pod)) this.#followPod(pod, 'removed');
      else if (worker.isOff) this.#restart(pod);
      else {
        worker.setSilent(false);
        this.#followPod(pod, 'updated');
      }
    }
  }

  /** A pod that was deleted while its machine had no power has already stopped. */
  #restart(pod: Pod): void {
    this.#workers.delete(pod.metadata.uid);
    if (isTerminating(pod)) podStopped(this.#node.store, pod);
    else this.#workers.set(pod.metadata.uid, new PodWorker(this.#node, pod, realStartMs));
  }

  #workersOn(name: string): PodWorker[] {
    return [...this.#workers.values()].filter(({ pod }) => pod.spec.nodeName === name);
  }

  async #sever(): Promise<void> {
    const { store, machines, tools } = this.#node;
    const cut = store
      .list('Node')
      .filter(({ metadata }) => machines.state(metadata.name) === 'cut');
    const addresses = cut.map(({ metadata }) =>
      this.#workersOn(metadata.name).flatMap(({ pod }) => pod.status.podIP ?? []),
    );
    await loadCutRules(tools, addresses);
  }

  #followPod(pod: Pod, change: Change): void {
    const { uid } = pod.metadata;
    if (change === 'created') {
      this.#workers.set(uid, new PodWorker(this.#node, pod, this.#startDelayMs));
      return;
    }
    if (change === 'removed' || isTerminating(pod)) this.#startDelayMs = realStartMs;
    const worker = this.#workers.get(uid);
    if (!worker || !this.#node.machines.isUp(pod.spec.nodeName)) return;
    if (change === 'removed') {
      worker.terminate(0);
      void worker.ended.then(() => {
        this.#workers.delete(uid);
        return rm(join(folders.logs, uid), { recursive: true, force: true });
      });
    } else if (pod.metadata.deletionTimestamp !== undefined) {
      worker.terminate(pod.metadata.deletionGracePeriodSeconds ?? 30);
    }
  }
}
