/** Applies the set-up and the tool's own pods to the cluster. */
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { textsByKey } from '../../../kube/resolved/objects.ts';
import { howToCheckChanges, uncheckedChanges } from '../../../kube/snapshot-annotations.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { Target } from '../../../pod/observer/observer-protocol.ts';
import { storedManifests } from '../../../redact/stored-manifests.ts';
import { authorityOf } from '../../../redis/address.ts';
import { markedPart, serversIn } from '../../../source/parts/redis-service.ts';
import { recoveringWorkloads, workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { placesOf } from '../../../source/places.ts';
import { serviceClients } from '../../../source/routes/routing.ts';
import { declaredFacts, factsOfServers } from '../../../source/server-facts.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import { liveServerPods } from '../../../topology/state.ts';
import type { ObservedContext, RunContext } from '../../context.ts';
import { watchExitLogs } from '../../watch/exit-logs.ts';
import { type ObserverClient, openObserver } from '../../watch/observer-client.ts';
import { type PodWatch, startPodWatch } from '../../watch/pod-watch.ts';
import { watchRefusedStarts } from '../../watch/refused-starts.ts';
import { type RedisServer, sentinelOf, serverOf } from '../../watch/world.ts';
import { observerTokenIn } from '../harness/access.ts';
import { awaitsLogin, withLiveSecrets } from '../login/log-in.ts';
import { preStopHooks } from '../pre-stop-hooks.ts';
import { observerStarted } from './ready.ts';

/** Applies all objects and saves them in the report, without what may be a secret. */
export async function deploy(context: RunContext): Promise<void> {
  const { setup, folder, redact } = context;
  const objects = [...(setup.before ?? []), ...setup.applied];
  folder.write('manifests.yaml', storedManifests(objects, redact));
  context.recorder.record({
    kind: 'allowance',
    ...startAllowance(recoveringWorkloads(setup)),
    sentinelMs: startAllowance(setup.objects.filter((one) => markedPart(one) === 'sentinel')).podMs,
  });
  context.recorder.record({
    kind: 'places',
    places: placesOf(setup),
    servers: factsOfServers(setup),
    declared: declaredFacts(setup),
  });
  context.recorder.record({
    kind: 'service-clients',
    clients: serviceClients({ ...setup, redis: serversIn(setup.objects) }).flatMap(
      ({ isPlain, workload, service }) => (isPlain ? { workload, service } : []),
    ),
    ...(setup.redisService && { service: setup.redisService.name }),
    ...(setup.redisService?.overSentinels && { isProxy: true }),
  });
  // A certificate's stand-in holds no password, so it explains no refused login.
  const isCertificate = (name: string): boolean =>
    setup.objects.some((one) => one.metadata.name === name && textsByKey(one).has('tls.key'));
  const names = (setup.standIns ?? []).flatMap(({ kind, name }) =>
    kind === 'secret' && !isCertificate(name) ? name : [],
  );
  context.recorder.record({ kind: 'stand-in-secrets', names: [...new Set(names)] });
  const changes = uncheckedChanges(setup.objects).join('; ');
  const message = `the snapshot has ${changes}; ${howToCheckChanges}`;
  if (changes !== '') context.recorder.record({ kind: 'snapshot-changes', message });
  if (setup.closedServices)
    context.recorder.record({ kind: 'closed-services', names: setup.closedServices });
  const containers = preStopHooks(workloadsOf(setup));
  if (containers.length > 0) context.recorder.record({ kind: 'pre-stop', containers });
  const now = setup.applied.filter(
    (object) =>
      !(setup.login && awaitsLogin(object)) && !context.installation?.created.has(nameOf(object)),
  );
  await context.provider.apply(now, context.signal);
  // A pod that fails to start may print a generated password.
  await withLiveSecrets(context);
}

/** The port of the observer's container (manifests/observer.yaml). */
const observerPort = 8080;

/** The two sources of evidence: Kubernetes for the pods, the observer for the servers. */
export interface Watching extends AsyncDisposable {
  /** Connects to the observer once its pod answers, and keeps its list of servers up to date. */
  connectObserver(record?: RunContext['recorder']['record']): Promise<ObservedContext>;
}

export async function watchAndObserve(context: RunContext): Promise<Watching> {
  const refusals = watchRefusedStarts(context);
  const exitLogs = watchExitLogs(context);
  const watch: PodWatch = startPodWatch(context);
  let observer: ObserverClient | null = null;
  let unsubscribe = () => {};
  return {
    async connectObserver(record = context.recorder.record) {
      await observerStarted(context);
      const client = await openObserver({
        origin: `http://${authorityOf(await observerAddress(context))}`,
        token: observerTokenIn(context.setup.applied),
        clock: context.clock,
        zeroUs: context.clock.nowUs() - context.recorder.nowUs(),
        record,
        signal: context.signal,
      });
      observer = client;
      unsubscribe = followPods(context, client);
      return { ...context, observer: client };
    },
    async [Symbol.asyncDispose]() {
      unsubscribe();
      refusals[Symbol.dispose]();
      exitLogs[Symbol.dispose]();
      await watch.close();
      await observer?.close();
    },
  };
}

/** The observer's address: its Service, or the API server's proxy where it has none. */
function observerAddress({ provider, setup, signal }: RunContext) {
  const { observerPod, observerService } = setup;
  return observerPod !== null && provider.forward
    ? provider.forward(observerPod, observerPort, signal)
    : provider.endpoint(observerService, signal);
}

/**
 * Keeps the observer's targets in step with the Redis pods that have an address, retrying until the
 * observer accepts them. A pod that is held down stays a target, because its silence is evidence.
 */
export function followPods(
  context: Pick<RunContext, 'recorder' | 'setup' | 'clock' | 'signal'>,
  observer: Pick<ObserverClient, 'setTargets'>,
): () => void {
  const closing = new AbortController();
  const until = AbortSignal.any([context.signal, closing.signal]);
  let accepted = '';
  let isSyncing = false;
  const syncTargets = async () => {
    if (isSyncing) return;
    isSyncing = true;
    let pauseMs = minPauseMs;
    while (!until.aborted) {
      const targets = targetsOf(context);
      const text = JSON.stringify(targets);
      if (text === accepted) break;
      try {
        await observer.setTargets(targets);
        accepted = text;
        pauseMs = minPauseMs;
      } catch {
        // Until the retry succeeds, the new servers have a coverage gap that the checker accounts
        // for.
        await context.clock.sleep(pauseMs, until).catch(() => {});
        pauseMs = Math.min(2 * pauseMs, maxPauseMs);
      }
    }
    isSyncing = false;
  };
  void syncTargets();
  const unsubscribe = context.recorder.subscribe((event) => {
    // A note may say that a server was found on another port.
    if (event.kind === 'pod' || event.kind === 'pod-gone' || event.kind === 'note')
      void syncTargets();
  });
  return () => {
    unsubscribe();
    closing.abort();
  };
}

/** The first backoff before the targets are sent again; it doubles each time. */
const minPauseMs = 100;
const maxPauseMs = 2000;

function targetsOf(context: Pick<RunContext, 'recorder' | 'setup'>): Target[] {
  const { world } = context.recorder;
  const live = new Set(liveServerPods(world).map((pod) => pod.uid));
  const taken = new Set(liveServerPods(world).flatMap((pod) => pod.ips));
  // Another server would answer in the name of a stopped pod whose address it has got.
  const isReplaced = ({ ips, containers }: PodState): boolean =>
    ips.some((ip) => taken.has(ip)) && containers.every(({ state }) => state !== 'running');
  return [...world.pods.values()]
    .filter(({ part }) => part === 'redis' || part === 'sentinel')
    .filter(({ pod }) => live.has(pod.uid) || (pod.terminating && !isReplaced(pod)))
    .flatMap(({ part, pod }): Target[] => {
      const server = part === 'redis' ? serverOf(pod, context.setup.redisPorts) : null;
      const sentinel = sentinelOf(pod, context.setup);
      const target = ({ uid, address }: RedisServer) => ({ pod: pod.name, uid, address });
      return [
        ...(server ? [target(server)] : []),
        ...(sentinel ? [{ ...target(sentinel), kind: 'sentinel' as const }] : []),
      ];
    })
    .sort((a, b) => (a.pod === b.pod ? (a.uid < b.uid ? -1 : 1) : a.pod < b.pod ? -1 : 1));
}
