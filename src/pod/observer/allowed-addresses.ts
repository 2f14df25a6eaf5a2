import { EventEmitter, once } from 'node:events';
import type { NodeView } from '../../model/view.ts';
import { type Address, parseAddress } from '../../redis/address.ts';
import { ForbiddenError } from '../http.ts';
import type { Target } from './observer-protocol.ts';

/** A question about a new pod may overtake the list of targets that names it. */
const defaultWaitMs = 2000;

/**
 * Where the observer may connect, and so where it may send the password: any port of the run's pods
 * and Services, and exactly the addresses that its servers announce. Entries stay for the whole
 * run, because whether an old address still answers is evidence.
 */
export class AllowedAddresses {
  readonly #hosts = new Set<string>();
  /** The last address of each pod by its name, and each address that a pod has had by itself. */
  readonly #pods = new Map<string, string>();
  readonly #announced = new Set<string>();
  readonly #changes = new EventEmitter().setMaxListeners(0);
  readonly #waitMs: number;

  constructor(services: readonly string[], waitMs = defaultWaitMs) {
    for (const name of services) this.#hosts.add(name);
    this.#waitMs = waitMs;
  }

  addPods(targets: readonly Target[]): void {
    for (const { pod, address } of targets) {
      const { host } = parseAddress(address);
      this.#hosts.add(host);
      this.#pods.set(pod, host).set(host, host);
    }
    this.#changes.emit('added');
  }

  addAnnounced(view: NodeView): void {
    for (const address of announcedIn(view)) this.#announced.add(keyOf(address));
    this.#changes.emit('added');
  }

  /** The IP address of the pod that a server's announced host stands for. */
  podHost(host: string): string | undefined {
    return this.#pods.get(host) ?? this.#pods.get(host.split('.')[0] ?? '');
  }

  isAnnounced(address: Address): boolean {
    return this.#announced.has(keyOf(address));
  }

  /** @throws ForbiddenError for an address that does not belong to the run */
  async require(...addresses: readonly string[]): Promise<void> {
    let signal: AbortSignal | undefined;
    for (const text of addresses) {
      const address = parseAddress(text);
      while (!this.#hosts.has(address.host) && !this.isAnnounced(address)) {
        signal ??= AbortSignal.timeout(this.#waitMs);
        await once(this.#changes, 'added', { signal }).catch(() => {
          throw new ForbiddenError(
            `${text} is not a pod or Service of this run, and none of its servers announces it`,
          );
        });
      }
    }
  }
}

function keyOf({ host, port }: Address): string {
  return `${host} ${port}`;
}

function announcedIn({ server, sentinel }: NodeView): Address[] {
  const masters = sentinel?.masters ?? [];
  const peers = [
    ...(server?.nodes ?? []),
    ...(server?.slots ?? []).flatMap(({ nodes }) => nodes),
    ...(server?.replication.connectedReplicas ?? []),
    ...masters.flatMap((master) => [master, ...master.replicas, ...master.sentinels]),
  ];
  const { masterHost = null, masterPort = null } = server?.replication ?? {};
  return [
    ...peers.map(({ ip, port }) => ({ host: ip, port })),
    ...(masterHost === null || masterPort === null ? [] : [{ host: masterHost, port: masterPort }]),
  ];
}
