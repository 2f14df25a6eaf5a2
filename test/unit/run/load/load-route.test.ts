import { expect, test } from 'vitest';
import type { RunContext } from '../../../../src/run/context.ts';
import { loadRoute } from '../../../../src/run/load/load-route.ts';

/** Finds the app on port 8080 of its Service, on a stub of the user's cluster. */
async function routeOf(load: { readonly generators?: number }) {
  const { signal } = new AbortController();
  const route = loadRoute({
    plan: { load },
    setup: { app: { service: 'shop' } },
    signal,
    provider: {
      list: async () => [{ metadata: { name: 'shop' }, spec: { clusterIP: 'fd00::5' } }],
      endpoint: async () => ({ host: 'balancer', port: 1 }),
      forwardService: async () => ({ host: 'forward', port: 1 }),
    },
  } as unknown as RunContext);
  const { host } = await route.endpoint('shop', signal, 8080);
  return { host, generators: await route.generators(`http://${host}:1`) };
}

test('without generators this process sends the load to the LoadBalancer', async () => {
  expect(await routeOf({})).toEqual({ host: 'balancer', generators: null });
});

test('generators use the cluster IP and the port of the page, and this process a port-forward', async () => {
  expect(await routeOf({ generators: 4 })).toEqual({
    host: 'forward',
    generators: { count: 4, appOrigin: 'http://[fd00::5]:8080' },
  });
});
