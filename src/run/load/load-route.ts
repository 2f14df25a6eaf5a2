import { KubeApiError } from '../../kube/client/errors.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Provider, WithoutLoadBalancer } from '../../provider/provider.ts';
import { authorityOf } from '../../redis/address.ts';
import type { RunContext } from '../context.ts';
import { isLoadBalancer, mayExpose, withoutLoadBalancers } from '../setup/harness/exposure.ts';
import { generatorJob } from '../setup/harness/generator-job.ts';

/** The load generators in the cluster that send the load. */
export interface Generators {
  readonly count: number;
  /** The app's origin as a pod sees it. */
  readonly appOrigin: string;
}

/** How this process and the load reach the app. Dispose it once the app has been found. */
export interface LoadRoute extends Disposable {
  /** In place of the provider's, for the driver that looks for the app. */
  readonly endpoint: Provider['endpoint'];
  /** For the origin at which the driver found the app; null when this process sends the load. */
  generators(origin: string): Promise<Generators | null>;
}

type RouteContext = Pick<
  RunContext,
  'plan' | 'setup' | 'provider' | 'progress' | 'signal' | 'onSetupChange'
>;

/**
 * Chooses where the load comes from: generators if the plan has them, or if the app's LoadBalancer
 * on the user's cluster cannot be reached and nobody asked for it; otherwise this process.
 */
export async function chooseLoadRoute(context: RouteContext): Promise<LoadRoute> {
  const { plan, provider } = context;
  const inside = fallback(context);
  const disposed = new AbortController();
  const count =
    plan.load.generators ??
    (inside && (await fallsBack(context, inside, disposed.signal)) ? 1 : null);
  const { endpoint } = (count !== null && provider.withoutLoadBalancer) || provider;
  const servicePorts = new Map<string, number | undefined>();
  return {
    async endpoint(service, signal, servicePort) {
      const found = await endpoint(service, signal, servicePort);
      servicePorts.set(`http://${authorityOf(found)}`, servicePort);
      return found;
    },
    generators: async (origin) =>
      count === null
        ? null
        : { count, appOrigin: await originInCluster(context, servicePorts.get(origin)) },
    [Symbol.dispose]: () => disposed.abort(),
  };
}

/** Undefined where the load must go through the LoadBalancer. */
function fallback({ plan, provider }: RouteContext): WithoutLoadBalancer | undefined {
  return mayExpose(plan.provider, 'app') ? undefined : provider.withoutLoadBalancer;
}

/**
 * Applies the objects. If a quota or policy refuses the LoadBalancer of the built-in app and a
 * generator can replace it, the app gets a ClusterIP Service instead.
 */
export async function applyWithFallback(
  context: RouteContext,
  objects: readonly KubeObject[],
): Promise<void> {
  const { plan, setup, provider, signal } = context;
  const isOurs = (object: KubeObject) =>
    setup.app.own && object.metadata.name === setup.app.service && isLoadBalancer(object);
  try {
    await provider.apply(objects, signal);
  } catch (error) {
    const inside = fallback(context);
    const isRefused =
      error instanceof KubeApiError &&
      error.status < 500 &&
      error.subjects.some(({ kind, name }) => kind === 'Service' && name === setup.app.service);
    if (!inside || !isRefused || !objects.some(isOurs)) throw error;
    if ((await inside.missingRights([generatorJob(setup, plan, 1)], signal)).length > 0)
      throw error;
    context.progress.say(error.message);
    const internal = objects.flatMap((one) => (isOurs(one) ? withoutLoadBalancers([one]) : one));
    await provider.apply(internal, signal);
  }
}

/** Whether one generator replaces the LoadBalancer. The progress and the report then say so. */
async function fallsBack(
  context: RouteContext,
  inside: WithoutLoadBalancer,
  disposed: AbortSignal,
): Promise<boolean> {
  const { plan, setup, progress, signal } = context;
  const missing = await inside.missingRights([generatorJob(setup, plan, 1)], signal);
  if (missing.length > 0) {
    // The run waits for the address meanwhile, because it may still come.
    const advise = (why: string | null) => {
      if (why === null) return;
      progress.say(
        `${why}; still waiting, because a load generator in the cluster needs more rights (${missing.join(', ')})`,
      );
    };
    inside.whyUnreachable(setup.app.service, AbortSignal.any([signal, disposed])).then(
      advise,
      () => {}, // that wait reports the same errors
    );
    return false;
  }
  progress.status(`waiting for the address of Service ${setup.app.service}`);
  const isRefused = setup.app.own && (await liveService(context)).type === 'ClusterIP';
  const why = isRefused
    ? `the cluster refuses LoadBalancer Service ${setup.app.service}`
    : await inside.whyUnreachable(setup.app.service, signal);
  if (why === null) return false;
  const remark = `${why}, so the load comes from a pod in the cluster, as with --generators 1; --expose app insists on the LoadBalancer`;
  progress.say(remark);
  context.onSetupChange?.({
    plan: { ...plan, load: { ...plan.load, generators: 1 } },
    setup: { ...setup, remarks: [...setup.remarks, remark] },
  });
  return true;
}

/** The spec of the app's Service in the cluster. */
async function liveService({ provider, setup, signal }: RouteContext) {
  const services = await provider.list('Service', null, signal);
  return asMap(services.find(({ metadata }) => metadata.name === setup.app.service)?.spec);
}

/** By cluster IP, so that no request depends on the cluster's DNS, which a node fault may stop. */
async function originInCluster(
  context: RouteContext,
  servicePort: number | undefined,
): Promise<string> {
  const name = context.setup.app.service;
  const { clusterIP, ports } = await liveService(context);
  const port = servicePort ?? asMap(asList(ports)[0]).port;
  if (typeof clusterIP !== 'string' || clusterIP === 'None' || typeof port !== 'number') {
    throw new InfrastructureError(`Service ${name} has no cluster IP and port for the generators`);
  }
  return `http://${authorityOf({ host: clusterIP, port })}`;
}
