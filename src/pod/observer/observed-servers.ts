import type { NodeView } from '../../model/view.ts';
import { openRunQueue } from '../../platform/run-queue.ts';
import type { AllowedAddresses } from './allowed-addresses.ts';
import { pathOf } from './client-path.ts';
import type { EventLog } from './event-log.ts';
import { namespaceResolver } from './namespace-resolver.ts';
import type { ClientRequest, Probes, Target } from './observer-protocol.ts';
import { Probe } from './probe.ts';
import { type SlotOwner, slotOwner } from './slot-owner.ts';
import { SteadyClient } from './steady-client.ts';
import { TargetWatch, type WatchOptions } from './target-watch.ts';

const tellEveryMs = 1000;

/** All servers that the observer looks at now, with their latest views. */
export class ObservedServers {
  readonly #options: WatchOptions;
  readonly #log: EventLog;
  readonly #allowed: AllowedAddresses;
  /** By uid, in the order in which their views last changed. */
  readonly #watches = new Map<string, TargetWatch>();
  readonly #probes = new Map<string, Probe>();
  /** By their requests as JSON. */
  readonly #clients = new Map<string, SteadyClient>();
  readonly #resolve = namespaceResolver();
  /**
   * The number of views reported for each uid. A server that is observed again goes on counting.
   */
  readonly #turns = new Map<string, number>();
  /** Who serves each key according to the present views; cleared when one of them changes. */
  readonly #owners = new Map<string, SlotOwner | null>();
  readonly #telling: NodeJS.Timeout;
  readonly #runDelay = openRunQueue();

  constructor(options: WatchOptions, log: EventLog, allowed: AllowedAddresses) {
    this.#options = options;
    this.#log = log;
    this.#allowed = allowed;
    this.#telling = setInterval(() => {
      for (const watch of this.#watches.values()) watch.tellOffset();
      this.#tellLooks();
    }, tellEveryMs);
  }

  /**
   * Replaces the list of servers. Servers that stay (same uid, address and kind) are not disturbed.
   */
  watch(targets: readonly Target[]): void {
    this.#allowed.addPods(targets);
    const wanted = new Map(targets.map((target) => [target.uid, target]));
    this.#owners.clear();
    for (const [uid, watch] of [...this.#watches]) {
      const { target } = watch;
      const next = wanted.get(uid);
      if (next?.address === target.address && next.kind === target.kind) continue;
      watch.stop();
      this.#watches.delete(uid);
      if (!wanted.has(uid)) this.#log.append({ kind: 'target-gone', pod: target.pod, uid });
    }
    for (const target of targets) {
      if (this.#watches.has(target.uid)) continue;
      const watch = new TargetWatch(target, this.#options, {
        view: (view, atUs) => {
          this.#watches.delete(target.uid);
          this.#watches.set(target.uid, watch);
          this.#owners.clear();
          this.#allowed.addAnnounced(view);
          const turn = (this.#turns.get(target.uid) ?? 0) + 1;
          this.#turns.set(target.uid, turn);
          this.#log.append({ kind: 'view', view, turn }, atUs);
        },
        offset: (offset, atUs) => {
          this.#log.append({ kind: 'offset', uid: target.uid, ...offset }, atUs);
        },
        // A log line covers only the latest poll, so report a late poll at once; otherwise the gap
        // before that poll would not show.
        late: () => this.#tellLooks(),
      });
      this.#watches.set(target.uid, watch);
    }
  }

  /** Watches the same servers on new connections, after the login has changed. */
  reconnect(): void {
    const watches = [...this.#watches.values()];
    for (const watch of watches) watch.stop();
    this.#watches.clear();
    this.watch(watches.map(({ target }) => target));
  }

  /** Replaces the probes. Probes that stay go on without a break. */
  probe(probes: Probes['probes']): void {
    const wanted = new Set(probes.map(({ key }) => key));
    this.#owners.clear();
    for (const [key, probe] of this.#probes) {
      if (wanted.has(key)) continue;
      probe.stop();
      this.#probes.delete(key);
    }
    for (const { key, slot, master = null } of probes) {
      if (this.#probes.has(key)) continue;
      const probe = new Probe({
        key,
        slot,
        login: this.#options.logins.data,
        clock: this.#options.clock,
        owner: () => this.#ownerOf(key, slot, master),
        known: (address) => this.#known(address),
        onTransition: (transition, atUs) => this.#log.append(transition, atUs),
      });
      this.#probes.set(key, probe);
    }
  }

  /** Replaces the clients. Clients that stay go on without a break. */
  write(requests: readonly ClientRequest[]): void {
    const wanted = new Map(requests.map((request) => [JSON.stringify(request), request]));
    for (const [text, client] of this.#clients) {
      if (wanted.has(text)) continue;
      client.stop();
      this.#clients.delete(text);
    }
    const { logins, clock } = this.#options;
    for (const [text, request] of wanted) {
      if (this.#clients.has(text)) continue;
      const client = new SteadyClient({
        request,
        path: pathOf(request, { logins, allowed: this.#allowed, resolve: this.#resolve }),
        clock,
        onAnswers: (answers, atUs) => this.#log.append(answers, atUs),
      });
      this.#clients.set(text, client);
    }
  }

  /** The addresses of the servers that last said that they are masters. */
  masters(): readonly string[] {
    return this.#views().flatMap(({ server, address }) =>
      server?.replication.role === 'master' ? [address] : [],
    );
  }

  stop(): void {
    clearInterval(this.#telling);
    for (const client of this.#clients.values()) client.stop();
    for (const watch of this.#watches.values()) watch.stop();
    for (const probe of this.#probes.values()) probe.stop();
  }

  #ownerOf(key: string, slot: number, master: string | null): SlotOwner | null {
    const known = this.#owners.get(key);
    if (known !== undefined) return known;
    const owner = slotOwner(this.#views(), slot, master);
    this.#owners.set(key, owner);
    return owner;
  }

  #views(): NodeView[] {
    return [...this.#watches.values()].flatMap(({ view }) => view ?? []);
  }

  #known(address: string): SlotOwner | null {
    const view = this.#views().find((one) => one.address === address);
    if (!view?.server) return null;
    return { address, mode: view.server.clusterEnabled ? 'cluster' : 'single' };
  }

  #tellLooks(): void {
    const nowUs = this.#options.clock.nowUs();
    const looks = [...this.#watches].flatMap(([uid, watch]) => {
      const polledUs = watch.takePolledUs();
      const turn = this.#turns.get(uid);
      if (polledUs === null || turn === undefined) return [];
      return [{ uid, turn, agoUs: nowUs - polledUs }];
    });
    const runDelay = this.#runDelay();
    if (looks.length > 0) this.#log.append({ kind: 'looks', looks, runDelay }, nowUs);
  }
}
