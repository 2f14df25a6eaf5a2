import { expect, test } from 'vitest';
import { KubeApiError } from '../../../../src/kube/client/errors.ts';
import { asMap } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import { applyWithFallback, chooseLoadRoute } from '../../../../src/run/load/load-route.ts';
import { isLoadBalancer } from '../../../../src/run/setup/harness/exposure.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { plan as base } from '../../checker/script-plan.ts';

interface Scenario {
  readonly load?: Partial<Plan['load']>;
  readonly expose?: Plan['provider']['expose'];
  /** Why the LoadBalancer cannot be reached. */
  readonly why?: string;
  readonly missingRights?: readonly string[];
  readonly hasQuota?: boolean;
}

/** Deploys on a stub of the user's cluster, and finds the app on port 8080 of its Service. */
async function routeOf({ load, expose = [], why, missingRights = [], hasQuota }: Scenario) {
  const plan: Plan = {
    ...base,
    provider: { ...base.provider, name: 'kubeconfig', expose },
    load: { ...base.load, ...load },
  };
  const setup = await prepareSetup(plan, 'r1', { namespace: 'shop', clusterScoped: 'refuse' });
  const { signal } = new AbortController();
  const said: string[] = [];
  let live: readonly KubeObject[] = [];
  let reported: Pick<RunContext, 'plan' | 'setup'> = { plan, setup };
  const context = {
    plan,
    setup,
    signal,
    progress: { say: (text: string) => said.push(text), status: () => {} },
    onSetupChange: (now: typeof reported) => {
      reported = now;
    },
    provider: {
      async apply(objects: readonly KubeObject[]) {
        if (hasQuota && objects.some(isLoadBalancer)) {
          throw new KubeApiError(
            'apply Service hit-counter-lb',
            403,
            'Forbidden',
            'exceeded quota',
            { subjects: [{ kind: 'Service', name: 'hit-counter-lb' }] },
          );
        }
        live = objects;
      },
      list: async () =>
        live.map((one) => ({ ...one, spec: { ...asMap(one.spec), clusterIP: 'fd00::5' } })),
      endpoint: async () => ({ host: 'balancer', port: 1 }),
      withoutLoadBalancer: {
        endpoint: async () => ({ host: 'forward', port: 1 }),
        whyUnreachable: async () => why ?? null,
        missingRights: async () => missingRights,
      },
    },
  } as unknown as RunContext;
  await applyWithFallback(context, setup.applied);
  using route = await chooseLoadRoute(context);
  const { host } = await route.endpoint(setup.app.service, signal, 8080);
  const generators = await route.generators(`http://${host}:1`);
  const remarks = reported.setup.remarks.join();
  return { host, generators, said: said.join(), remarks, planned: reported.plan.load.generators };
}

const appOrigin = 'http://[fd00::5]:8080';
const outside = { host: 'balancer', generators: null, planned: undefined };

test('a LoadBalancer that answers gets the load from this process', async () => {
  expect(await routeOf({})).toMatchObject({ ...outside, said: '' });
});

test('generators use the cluster IP and the port of the page, and this process a port-forward', async () => {
  expect(await routeOf({ load: { generators: 4 }, hasQuota: true })).toMatchObject({
    host: 'forward',
    said: '',
    generators: { count: 4, appOrigin },
  });
});

test.each<[Scenario, string]>([
  [{ why: 'no controller' }, 'no controller, so the load comes from a pod'],
  [{ hasQuota: true }, 'refuses LoadBalancer Service hit-counter-lb, so the load comes from a pod'],
])('with %j one generator is chosen, and progress and report say so', async (scenario, text) => {
  expect(await routeOf(scenario)).toEqual({
    host: 'forward',
    generators: { count: 1, appOrigin },
    planned: 1,
    said: expect.stringContaining(text),
    remarks: expect.stringContaining(text),
  });
});

test('--expose app insists on the LoadBalancer', async () => {
  expect(await routeOf({ expose: ['app'], why: 'no controller' })).toMatchObject(outside);
  await expect(routeOf({ expose: ['app'], hasQuota: true })).rejects.toThrow('exceeded quota');
});

test('without the rights to a Job the run waits for the LoadBalancer, and names them', async () => {
  const missingRights = ['create jobs'];
  expect(await routeOf({ missingRights })).toMatchObject({ ...outside, said: '' });
  expect(await routeOf({ missingRights, why: 'no controller' })).toMatchObject({
    ...outside,
    said: expect.stringMatching(/no controller; still waiting.*create jobs/),
  });
  await expect(routeOf({ missingRights, hasQuota: true })).rejects.toThrow('exceeded quota');
});
