import { afterEach, expect, test } from 'vitest';
import { demandRights, rights } from '../../../../src/kube/client/access.ts';
import { connectKube, type KubeConnection } from '../../../../src/kube/client/connection.ts';
import { UsageError } from '../../../../src/model/errors.ts';
import { readExisting } from '../../../../src/provider/kubeconfig/existing.ts';
import {
  generatorRights,
  optionalRights,
  runRights,
  withoutGenerators,
} from '../../../../src/provider/kubeconfig/run-rights.ts';
import { type ScriptedApi, scriptedApi } from '../../kube/client/scripted-api.ts';

/** What a run may not do is named before it does anything, with a Role that has all of it. */
let api: ScriptedApi | null = null;
afterEach(() => api?.close());

test('one missing verb: refused, named, and nothing else was asked of the cluster', async () => {
  api = await scriptedApi({
    answer(_request, response, body) {
      const { resource, verb } = JSON.parse(body).spec.resourceAttributes;
      const allowed = !(resource === 'statefulsets' && verb === 'delete');
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ status: { allowed } }));
    },
  });
  const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null });
  const signal = AbortSignal.timeout(20_000);
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'cache' } };
  const wanted = await runRights(connection, [set, set], signal);
  const refused = demandRights(connection, 'shop', wanted, signal);
  await expect(refused).rejects.toThrow(UsageError);
  await expect(refused).rejects.toThrow(
    /\(delete statefulsets\); nothing was changed[\s\S]*kind: Role/,
  );
  expect(api.seen.every((line) => line.endsWith('/selfsubjectaccessreviews'))).toBe(true);
  await connection.close();
});

test('demands the default ServiceAccount, and claims only where a StatefulSet leaves some', async () => {
  const demanded = async (spec: object) => {
    const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'cache' }, spec };
    const all = await runRights({} as KubeConnection, [set], new AbortController().signal);
    return all.map(({ verb, resource }) => `${verb} ${resource}`);
  };
  const claims = ['list persistentvolumeclaims', 'delete persistentvolumeclaims'];
  expect(await demanded({ volumeClaimTemplates: [{}] })).toEqual(
    expect.arrayContaining(['get serviceaccounts', ...claims]),
  );
  expect((await demanded({})).join()).not.toContain('persistentvolumeclaims');
});

test('the printed Role includes optional rights, which are not demanded', async () => {
  api = await scriptedApi({
    answer: (_request, response) => response.end('{"status": {"allowed": false}}'),
  });
  const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null });
  const { signal } = new AbortController();
  const optional = optionalRights({ holds: true });
  await expect(
    demandRights(connection, 'shop', rights('', 'pods', 'get'), signal, optional),
  ).rejects.toThrow(/\(get pods\);[\s\S]*events[\s\S]*leases[\s\S]*rolebindings/);
  await connection.close();
});

test('an existing set-up is read with the right to list, and only a run demands more', async () => {
  api = await scriptedApi({
    answer({ method, url = '' }, response, body) {
      const allowed = method === 'POST' && JSON.parse(body).spec.resourceAttributes.verb === 'list';
      const items = url.includes('/statefulsets') ? [{ metadata: { name: 'cache' } }] : [];
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ status: { allowed }, metadata: {}, items }));
    },
  });
  const { kubeconfig } = api;
  const connection = await connectKube({ kubeconfig, context: null });
  await connection.close();
  const place = { kubeconfig, context: null, allowContext: connection.context, namespace: 'shop' };
  const read = (runs: boolean, secrets: readonly string[] = []) =>
    readExisting({ ...place, secrets, runs, breaks: false }, AbortSignal.timeout(20_000));
  expect((await read(false)).objects).toMatchObject([{ kind: 'StatefulSet' }]);
  await expect(read(false, ['login'])).rejects.toThrow('(get secrets)');
  await expect(read(true)).rejects.toThrow('create pods');
});

test('a role without Jobs is told both ways out, and only when the load needs one', async () => {
  api = await scriptedApi({
    answer: (_request, response) => response.end('{"status": {"allowed": false}}'),
  });
  const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null });
  const { signal } = new AbortController();
  const refusal = (wanted: typeof generatorRights) =>
    demandRights(connection, 'shop', wanted, signal, [], withoutGenerators).catch(String);
  const wayOut = 'Allow Jobs, or pass `--expose app`';
  expect(await refusal(generatorRights)).toContain(wayOut);
  expect(await refusal(rights('', 'pods', 'get'))).not.toContain(wayOut);
  await connection.close();
});
