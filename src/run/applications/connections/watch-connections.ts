import { connectedPods, type ServerConnections } from '../../../model/application/connections.ts';
import { describeError } from '../../../model/errors.ts';
import { type FaultTarget, masteredShard } from '../../../model/fault.ts';
import type { NodeView } from '../../../model/view.ts';
import type { TopologyContext } from '../../context.ts';
import type { ObserverQuestions } from '../../watch/observer-questions.ts';
import type { ApplicationWatcher } from '../watcher.ts';
import { hasAddress, serverAsker } from './ask-server.ts';
import { type ClientPodsContext, clientPods } from './client-pods.ts';
import { sampleUsage } from './sample-usage.ts';

export interface ConnectionsContext
  extends ClientPodsContext,
    Pick<TopologyContext, 'clock' | 'signal'> {
  readonly observer: Pick<ObserverQuestions, 'connections' | 'ask'>;
  readonly topology: Pick<TopologyContext['topology'], 'claim'>;
  readonly setup: { readonly shipped: boolean; readonly existing?: object | null };
}

const everyMs = 1000;
/** After this many polls of a new master, the exact time of a reconnection no longer matters. */
const maxFastPolls = 120;
const laterEveryMs = 5000;
const recoveredEveryMs = 2000;
/** The window after a recovery must hold enough samples to show a trend. */
const usageEveryMs = 1500;

/**
 * Records which of the user's workloads are connected to each server before a fault, and when they
 * reach a promoted replica. It looks in the background, and the run never waits for a connection.
 */
export function watchConnections(context: ConnectionsContext): ApplicationWatcher | null {
  const { recorder, clock, observer, topology, setup } = context;
  if (setup.shipped) return null;
  const clients = clientPods(setup.existing ? context : { recorder });
  const ask = serverAsker(observer, clients.pods);
  const askAll = async (): Promise<ServerConnections[]> => {
    const { views, sentinels } = recorder.world;
    const servers = await Promise.all([...views.values(), ...sentinels.values()].map(ask));
    clients.follow(servers);
    return servers;
  };
  // They are listed for information only, so after a failed call the last list serves.
  const listClients = (signal: AbortSignal): Promise<void> =>
    clients.refresh(signal).catch(() => signal.throwIfAborted());

  /** The targets of the current fault, and of those that overlap it. */
  let targets: FaultTarget[] = [];
  /** The latest poll of connections, held until it is recorded at fault injection. */
  let before: { readonly faultId: string; servers: readonly ServerConnections[] } | null = null;
  let recovered = new AbortController();
  const unsubscribe = recorder.subscribe((event) => {
    if (event.kind !== 'fault' || event.stage !== 'inject') return;
    recovered.abort();
    targets.push(...event.targets);
    if (before) recorder.record({ kind: 'connections-before', ...before }, event.atUs);
    before = null;
  });

  const promotedFor = (target: FaultTarget, servers: readonly ServerConnections[]) =>
    [...recorder.world.views.values()].find(
      (view: NodeView) =>
        servers.some(({ pod, role }) => pod === view.pod && role === 'replica') &&
        topology.claim(view, target) !== null,
    );

  async function follow(look: NonNullable<typeof before>, signal: AbortSignal): Promise<void> {
    // The run may still wait for probes, whose first tries open connections.
    while (before === look) {
      await clock.sleep(everyMs, signal);
      await listClients(signal);
      const servers = before === look ? await askAll() : [];
      if (before === look) look.servers = servers;
    }
    const { faultId, servers } = look;
    const reached = new Set<string>();
    let looks = 0;
    for (;;) {
      await listClients(signal);
      for (const target of targets.filter((one) => masteredShard(one) !== null)) {
        const old = servers.find(({ pod, role }) => pod === target.pod && role === 'master');
        const view = promotedFor(target, servers);
        if (!old?.workloads.length || !view || reached.has(old.pod)) continue;
        const askedUs = recorder.nowUs();
        const server = await ask(view);
        signal.throwIfAborted();
        recorder.record({
          kind: 'connections-after',
          faultId,
          oldMaster: old.pod,
          askedUs,
          server,
        });
        looks++;
        if (old.workloads.every(({ workload, pods }) => connectedPods(server, workload) >= pods)) {
          reached.add(old.pod);
        }
      }
      await clock.sleep(looks < maxFastPolls ? everyMs : laterEveryMs, signal);
    }
  }

  const hasClients = (): boolean =>
    [...clients.pods().values()].some(({ pod, part }) => part === 'other' && hasAddress(pod));

  async function listRecovered(signal: AbortSignal): Promise<void> {
    const servers = await Promise.all([...recorder.world.views.values()].map(ask));
    signal.throwIfAborted();
    recorder.record({ kind: 'connections-recovered', servers });
  }

  /** Sees the containers that began after the fault: new, restarted or slow to boot. */
  async function followRecovered(signal: AbortSignal): Promise<void> {
    for (;;) {
      await clock.sleep(recoveredEveryMs, signal);
      await listRecovered(signal);
    }
  }

  async function followUsage(signal: AbortSignal): Promise<void> {
    for (let samples = 0; ; samples++) {
      await clock.sleep(samples < maxFastPolls ? usageEveryMs : laterEveryMs, signal);
      const { views, sentinels } = recorder.world;
      const answers = await Promise.all(
        [...views.values(), ...sentinels.values()].map(async (view) =>
          sampleUsage(observer, view, await ask(view)),
        ),
      );
      signal.throwIfAborted();
      const servers = answers.filter(
        (one) => one.workloads.length > 0 || one.keysWithoutExpiry !== null,
      );
      if (servers.length > 0) recorder.record({ kind: 'usage', servers });
    }
  }

  const noteFailure =
    (faultId: string, signal: AbortSignal) =>
    (error: unknown): void => {
      if (signal.aborted) return;
      const text = `stopped listing connections in fault ${faultId}: ${describeError(error)}`;
      recorder.record({ kind: 'note', text });
    };

  let following = new AbortController();
  const stop = (): Promise<void> => {
    following.abort();
    before = null;
    return Promise.resolve();
  };
  return {
    async beforeFault(faultId) {
      await stop();
      targets = [];
      await listClients(context.signal);
      if (!hasClients()) return;
      following = new AbortController();
      const signal = AbortSignal.any([context.signal, following.signal]);
      before = { faultId, servers: await askAll() };
      follow(before, signal).catch(noteFailure(faultId, signal));
      followUsage(signal).catch(noteFailure(faultId, signal));
    },
    pending: () => [],
    // The looks go on until the next fault, because the run may watch the app for longer.
    async afterFault({ faultId }) {
      recovered.abort();
      recovered = new AbortController();
      const signal = AbortSignal.any([context.signal, recovered.signal]);
      if (setup.existing || !hasClients()) return;
      // The run may end right after this, and a client's proof needs one list.
      await listRecovered(signal).catch(noteFailure(faultId, signal));
      followRecovered(signal).catch(noteFailure(faultId, signal));
    },
    finish: () => Promise.resolve(),
    stop,
    [Symbol.asyncDispose]() {
      unsubscribe();
      recovered.abort();
      return stop();
    },
  };
}
