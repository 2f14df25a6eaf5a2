/** Finds a Service that leads nowhere, as with a wrong targetPort, by connecting to it. */

import { operatorCycleMs } from '../../expectations/green-within.ts';
import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { placeOf } from '../../kube/place.ts';
import { isHeadless, portNumber, portsOf } from '../../kube/service-ports.ts';
import { DeadlineError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { dataPort, maySelect, selects, serversIn } from '../../source/parts/redis-service.ts';
import type { Client } from '../../source/routes/route.ts';
import { hasPods, routingOfSetup, servicesOfClients } from '../../source/routes/routing.ts';
import type { Server } from '../../source/server/server.ts';
import { exporterPorts, redisPort, sentinelPort } from '../../source/server/signs.ts';
import { SetupBroken, type TopologyContext } from '../context.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import { redisServers } from '../watch/world.ts';

/** A node's rules for a Service follow its pods a moment later. */
const attempts = 10;
const pauseMs = 500;
const usualPorts = { data: redisPort, sentinel: sentinelPort };

/**
 * An operator may give its pods their role labels a whole cycle after the set-up has formed. A Service
 * that stays empty is left to those who use it.
 */
export async function awaitOperatorServices(context: TopologyContext): Promise<void> {
  const { setup, recorder } = context;
  const names = setup.objects
    .filter((one) => one.kind === 'Service' && setup.owners?.has(objectName(one)))
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) return;
  const empty = (): string[] => names.filter((name) => !recorder.world.endpoints.get(name)?.length);
  const moreMs = (): number =>
    empty().includes(setup.redisService?.name ?? '') ? operatorCycleMs : 0;
  const wait = {
    what: "the operator's Services",
    timeoutMs: operatorCycleMs,
    everyMs: 200,
    moreMs,
  };
  await waitExcludingStalls(context, wait, () =>
    empty().length === 0
      ? { done: true, value: null }
      : { done: false, seen: `no pod is behind ${empty().join(', ')}` },
  ).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}

/**
 * The load may take another Service than a client does, so it would not show this.
 * @throws SetupBroken when such a Service refuses connections on every port
 */
export async function throwIfClientsRefused(context: TopologyContext): Promise<void> {
  const { setup, recorder } = context;
  const named = servicesOfClients({ objects: setup.objects, redis: serversIn(setup.objects) });
  const isFilled = (service: string): boolean =>
    Boolean(recorder.world.endpoints.get(service)?.length);
  // A Service for a role may be empty by right, and a client with a second address may not need it.
  // One with pods that are not the source's is not dialled, because that sends the password.
  const needed = named.filter(({ service, workload, fitsNoPod }) =>
    fitsNoPod
      ? !named.some((one) => one.workload === workload && isFilled(one.service))
      : isFilled(service),
  );
  const { clients } = routingOfSetup(setup);
  for (const service of setup.objects.filter((one) => one.kind === 'Service' && !isHeadless(one))) {
    const { name } = service.metadata;
    const client =
      needed.find((one) => one.service === name)?.workload ??
      clients.find((one) => isFilled(name) && dependsOn(one, service))?.name;
    const ports = clientPorts(service);
    if (client)
      await throwIfRefused(context, { name, ports: ports.map(({ port }) => port), client });
  }
}

/** Whether all of an app's addresses name this Service of the servers. The app need not be deployed. */
function dependsOn({ role, workload, routes }: Client, service: KubeObject): boolean {
  return (
    role === 'app' &&
    !ignoreEntries(workload).some(({ id }) => id === 'routes-kept') &&
    routes.some(({ isCertain }) => isCertain) &&
    routes.every(
      ({ unknown, addresses }) =>
        !unknown && addresses.every((one) => one.service === service && one.behind.length > 0),
    )
  );
}

function clientPorts(service: KubeObject) {
  return portsOf(service).filter((one) => !/metric|export/.test(one.name ?? ''));
}

/**
 * Records the Services of this Redis, and dials those of the servers' and Sentinels' pods. A Service
 * that misses the data port by its manifest must accept on some port. Any other must accept on the
 * port of each kind of server that it selects.
 */
export async function recordDeadServices(context: TopologyContext): Promise<void> {
  const { setup, recorder } = context;
  const { objects } = setup;
  const { index, services, servers } = routingOfSetup(setup);
  const workloads = [...new Set(servers.map(({ workload }) => workload))];
  // A provider may not run the exporters.
  const ofExporters: readonly unknown[] = [...exporterPorts(workloads).values()];
  const portsByKind = { data: setup.redisPorts, sentinel: setup.sentinelPorts };
  const isOnPort = (port: number, kinds: readonly Server['kind'][]): boolean =>
    kinds.some((kind) => [usualPorts[kind], ...portsByKind[kind].values()].includes(port));
  const expected = services.filter(
    (service) =>
      portsOf(service).some(({ port }) => isOnPort(port, ['data', 'sentinel'])) &&
      // A Service of the servers is left out with the labeller that moves it.
      (objects.includes(service) || !workloads.some((one) => maySelect(objects, service, one))) &&
      // Its pods may be scaled to none, or left out of the run.
      index.workloads.every(
        (one) => !selects(service, one) || (hasPods(one) && objects.includes(one)),
      ),
  );
  if (expected.length > 0)
    recorder.record({
      kind: 'redis-services',
      services: expected.map((one) => ({ service: one.metadata.name, place: placeOf(one) })),
    });

  async function dial(object: KubeObject): Promise<void> {
    const behind = servers.filter((one) => one.replicas !== 0 && selects(object, one.workload));
    const [first] = behind;
    if (!first) return;
    const ports = clientPorts(object)
      .filter(
        ({ port, targetPort }) =>
          !ofExporters.includes(portNumber(first.workload, targetPort ?? port)),
      )
      .map(({ port }) => port);
    const kinds = behind.map(({ kind }) => kind);
    const leadsToData =
      dataPort(
        object,
        behind.map(({ workload }) => workload),
        objects,
      ) !== null;
    const groups = [
      ...(leadsToData && kinds.includes('data') ? [] : [ports]),
      ...ports.filter((port) => isOnPort(port, kinds)).map((port) => [port]),
    ];
    const { name } = object.metadata;
    for (const some of groups) {
      const message = await refusalOf(context, { name, ports: some }, { auth: false });
      if (message === null) continue;
      recorder.record({
        kind: 'service-without-listener',
        service: name,
        message,
        place: placeOf(object),
      });
      return;
    }
  }
  const dialled = objects.filter(
    (one) => one.kind === 'Service' && !isHeadless(one) && asMap(one.spec).type !== 'ExternalName',
  );
  await Promise.all(dialled.map(dial));
}

/** @throws SetupBroken when the Service of the built-in app refuses connections */
export async function throwIfLoadRefused(context: TopologyContext): Promise<void> {
  const { redisService } = context.setup;
  if (!redisService) return;
  const { name, port, overSentinels } = redisService;
  await throwIfRefused(context, {
    name,
    ports: [port],
    client: 'the load',
    isProxy: overSentinels,
  });
}

interface UsedService {
  readonly name: string;
  readonly ports: readonly number[];
  readonly client: string;
  /** A proxy without TLS. It accepts a connection even if it has no backend, and then closes it. */
  readonly isProxy?: boolean | undefined;
}

async function throwIfRefused(context: TopologyContext, used: UsedService): Promise<void> {
  const refusal = await refusalOf(context, used);
  if (refusal === null) return;
  const message = `${refusal}; ${used.client} uses that Service`;
  context.recorder.record({ kind: 'service-refuses', service: used.name, message });
  throw new SetupBroken(message);
}

/** Says that every port keeps refusing connections which a server accepts; null otherwise. */
async function refusalOf(
  context: TopologyContext,
  { name: service, ports, isProxy }: Omit<UsedService, 'client'>,
  options?: { readonly auth: false },
): Promise<string | null> {
  const { observer, clock, signal } = context;
  // Any other error proves nothing: the port may want TLS, or a policy may drop only our packets.
  const refusals = ['ECONNREFUSED', ...(isProxy ? ['closed', 'ECONNRESET'] : [])];
  const refuses = async (address: string): Promise<boolean> => {
    const answer = await observer.ask(address, ['PING'], options).catch(() => null);
    return answer?.ok === false && refusals.includes(answer.error.class);
  };
  const addresses = ports.map((port) => `${service}:${port}`);
  if (addresses.length === 0) return null;
  for (let attempt = 1; attempt <= attempts; attempt++) {
    if (signal.aborted || (await Promise.all(addresses.map(refuses))).includes(false)) return null;
    await clock.sleep(pauseMs, signal);
  }
  const direct = await Promise.all(redisServers(context).map(({ address }) => refuses(address)));
  if (!direct.includes(false)) return null;
  return `${addresses.join(' and ')} ${isProxy ? 'refused or closed' : 'refused'} every connection, although the servers accept them`;
}
