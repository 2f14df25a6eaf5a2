import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { connectKube } from '../../../../src/kube/client/connection.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { LoadBalancer } from '../../../../src/provider/kubeconfig/load-balancer.ts';
import {
  hopeless,
  type Unanswered,
  whyUnreachable,
} from '../../../../src/provider/kubeconfig/unreachable.ts';
import { scriptedApi } from '../../kube/client/scripted-api.ts';

const service = (metadata: object = {}, status: object = {}, port = 80): LoadBalancer => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'shop', uid: 'u', ...metadata },
  spec: { type: 'LoadBalancer', ports: [{ port }] },
  status,
});
const event = (type: string, message = '') => ({ type, message }) as unknown as KubeObject;
const pending: Unanswered = { service: service(), events: [], ageMs: 20_000 };

test.each([[[]], [null]])('gives up a LoadBalancer that no controller has marked: %j', (events) => {
  expect(hopeless({ ...pending, events })).toBe(
    'no controller gives LoadBalancer Service shop an address',
  );
});

test.each<[string, Partial<Unanswered>]>([
  ['it is new', { ageMs: 14_000 }],
  ['it has a finalizer', { service: service({ finalizers: ['lb.example/cleanup'] }) }],
  ['it has a condition', { service: service({}, { conditions: [{ type: 'Provisioning' }] }) }],
  ['its controller failed, and may try again', { events: [event('Normal'), event('Warning')] }],
])('keeps waiting when %s', (_, known) => {
  expect(hopeless({ ...pending, ...known })).toBeNull();
});

async function asked(found: object, endpoints: readonly object[] = [{}], events: object[] = []) {
  const api = await scriptedApi({
    answer({ url = '' }, response) {
      const items = url.includes('endpointslices') ? [{ metadata: {}, endpoints }] : events;
      response.end(JSON.stringify(url.includes('/services/') ? found : { items }));
    },
  });
  onTestFinished(() => api.close());
  const connection = await connectKube({ kubeconfig: api.kubeconfig, context: null });
  onTestFinished(() => connection.close());
  const createdMs = performance.now() - 20_000;
  const watched = { connection, namespace: 'a', service: 'shop', createdMs, timeoutMs: 0 };
  return whyUnreachable(watched, AbortSignal.timeout(20_000));
}

test('reads the evidence from the cluster, and ends at the deadline', async () => {
  expect(await asked({ ...service(), spec: { type: 'ClusterIP' } })).toBeNull();
  expect(await asked(service())).toContain('no controller');
  expect(await asked(service({ finalizers: ['lb.example/cleanup'] }))).toContain(
    'no address after',
  );
  const warning = { ...event('Warning', 'no available IPs'), involvedObject: { uid: 'u' } };
  expect(await asked(service(), [], [{ ...warning, metadata: {} }])).toMatch(
    /no address after .* \(no available IPs\)$/,
  );
});

test('an address that does not answer counts only with a ready pod behind it', async () => {
  let answers = true;
  const server = createServer((socket) => (answers ? socket.resume() : socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const addressed = service({}, { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } }, port);
  expect(await asked(addressed)).toBeNull();
  answers = false;
  expect(await asked(addressed)).toContain('does not answer at 127.0.0.1');
  expect(await asked(addressed, [])).toBeNull();
});
