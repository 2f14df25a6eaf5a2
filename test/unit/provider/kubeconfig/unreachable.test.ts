import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { connectKube } from '../../../../src/kube/client/connection.ts';
import type { KubeObject } from '../../../../src/model/kube-object.ts';
import type { LoadBalancer } from '../../../../src/provider/kubeconfig/load-balancer.ts';
import {
  hopeless,
  type Unanswered,
  whyUnreachable,
} from '../../../../src/provider/kubeconfig/unreachable.ts';
import { scriptedApi } from '../../kube/client/scripted-api.ts';

const service = (metadata: object = {}, status: object = {}, port = 80): LoadBalancer => ({
  ...{ apiVersion: 'v1', kind: 'Service', metadata: { name: 'shop', uid: 'u', ...metadata } },
  spec: { type: 'LoadBalancer', ports: [{ port }] },
  status,
});
const event = (type: string, message = '') => ({ type, message }) as unknown as KubeObject;
const pending: Unanswered = { service: service(), events: [], ageMs: 20_000, address: null };
const address = { host: '10.1.2.3', isPrivate: true, silentMs: 30_000 };

test.each<[string, Partial<Unanswered>, string]>([
  ['no controller has marked it', {}, 'no controller gives LoadBalancer Service shop an address'],
  ['nor may we read Events', { events: null }, 'no controller gives'],
  [
    'its controller failed',
    { events: [event('Normal'), event('Warning', 'no available IPs')] },
    'gets no address (no available IPs)',
  ],
  ['its private address is silent', { address }, 'the private address 10.1.2.3'],
])('gives up a LoadBalancer when %s', (_, known, why) => {
  expect(hopeless({ ...pending, ...known })).toContain(why);
});

test.each<[string, Partial<Unanswered>]>([
  ['it is new', { ageMs: 14_000 }],
  ['it has a finalizer', { service: service({ finalizers: ['lb.example/cleanup'] }) }],
  ['it has a condition', { service: service({}, { conditions: [{ type: 'Provisioning' }] }) }],
  ['its controller tries again', { events: [event('Warning'), event('Normal')] }],
  ['its private address is new', { address: { ...address, silentMs: 29_000 } }],
  ['its address is public', { address: { ...address, isPrivate: false } }],
])('keeps waiting when %s', (_, known) => {
  expect(hopeless({ ...pending, ...known })).toBeNull();
});

async function asked(found: object, endpoints: readonly object[] = [{}]) {
  const api = await scriptedApi({
    answer({ url = '' }, response) {
      const items = url.includes('endpointslices') ? [{ metadata: {}, endpoints }] : [];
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
