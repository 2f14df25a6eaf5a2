import { connect } from 'node:net';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { liveApi, running } from '../../support/live-api.ts';
import { RedisProcess } from './redis-process.ts';

const serverArgs = {
  cache: ['--maxmemory', '64mb'],
  locked: ['--requirepass', 'not-in-the-pod'],
  shards: ['--cluster-enabled', 'yes'],
};

const operated = {
  annotations: { 'redis-k8s-chaos/lint-ignore': 'server-unhealthy' },
  ownerReferences: [
    { apiVersion: 'example.com/v1', kind: 'Redis', name: 'cache', uid: 'u', controller: true },
  ],
};

/**
 * An API server whose port-forwards end at local servers: an operator's cache with a client, a server
 * whose password is unknown, and a Redis Cluster without slots. The nodes may not be listed.
 * @returns its kubeconfig
 */
export async function serveLiveNamespace(cleanup: AsyncDisposableStack): Promise<string> {
  const web = running('shop', 'web', { image: 'web:1' }, { kind: 'Deployment' });
  const status = { phase: 'Running', podIP: '127.0.0.2' };
  const objects: KubeObject[] = web.map((one) => (one.kind === 'Pod' ? { ...one, status } : one));
  const ports = new Map<string, number>();
  for (const [name, args] of Object.entries(serverArgs)) {
    const server = cleanup.adopt(await RedisProcess.start(args), (one) => one.dispose());
    ports.set(name, server.port);
    const command = ['redis-server', '--save', '', ...(name === 'locked' ? [] : args)];
    for (const one of running('shop', name, { image: 'redis:7.0', command })) {
      const isOperated = one.metadata.name === 'cache';
      objects.push(isOperated ? { ...one, metadata: { ...one.metadata, ...operated } } : one);
    }
  }
  const open = (name = '', localAddress = '127.0.0.1') =>
    cleanup.adopt(
      connect({ host: '127.0.0.1', port: ports.get(name) ?? 0, localAddress }),
      (one) => void one.destroy(),
    );
  open('cache', status.podIP);
  const api = await liveApi(objects, {
    refuses: (path) => path.endsWith('/nodes') && 403,
    socket(tunnel, { url = '' }) {
      const server = open(/pods\/(\w+)-0/.exec(url)?.[1]);
      tunnel.send(Buffer.of(0, 0, 0));
      tunnel.on('message', (frame: Buffer) => server.write(frame.subarray(1)));
      tunnel.on('close', () => server.destroy());
      server.on('data', (data: Buffer) => tunnel.send(Buffer.concat([Buffer.of(0), data])));
    },
  });
  cleanup.defer(api.close);
  return api.kubeconfig;
}
