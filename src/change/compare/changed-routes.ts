import { isDeepStrictEqual } from 'node:util';
import type { SetupPlan } from '../../model/plan.ts';
import { secretEntries } from '../../source/login/secret.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { type Client, counterpartOf, defectOf, type Login } from '../../source/routes/route.ts';
import { routingAround } from '../../source/routes/routing.ts';
import type { Source } from '../../source/source.ts';

/** Whether a client that can be tried would send something else than in the base, or elsewhere. */
export function haveRoutesChanged(head: Source, base: Source, setup: SetupPlan): boolean {
  const clientsOf = (source: Source): readonly Client[] => {
    const { redis } = serverWorkloads(source.objects, setup.selector, [], setup);
    return routingAround({ ...source, redis, namespace: source.chart?.release.namespace }).clients;
  };
  const before = clientsOf(base);
  return clientsOf(head)
    .filter(({ routes }) => routes.some((one) => one.isCertain && !one.unknown && !defectOf(one)))
    .some((client) => {
      const old = counterpartOf(client, before);
      return !old || !isDeepStrictEqual(digestOf(client, head), digestOf(old, base));
    });
}

function digestOf({ routes }: Client, { objects }: Source): ReadonlySet<string> {
  const entries = objects
    .filter(({ kind }) => kind === 'Secret')
    .flatMap((secret) =>
      [...secretEntries(secret)].map(([key, value]) => ({
        at: [secret.metadata.name, key],
        value,
      })),
    );
  // A chart draws its password anew at each rendering, so the place stands for the value.
  const loginOf = ({ user, password }: Login) => [
    user?.value,
    entries.find(({ value }) => value === password?.value)?.at ?? password?.value,
  ];
  const texts = routes
    .filter(({ unknown }) => unknown === null)
    .map((route) =>
      JSON.stringify([
        route.addresses.map(({ service, pod, port }) => [service?.metadata.name, pod, port]),
        [route.isCertain, route.mode, route.masterName?.value, route.database, route.tls],
        [route.login, route.sentinelLogin].map(loginOf),
      ]),
    );
  return new Set(texts);
}
