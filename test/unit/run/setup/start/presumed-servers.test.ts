import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import type { ObservedContext } from '../../../../../src/run/context.ts';
import { withoutPresumedServers } from '../../../../../src/run/setup/start/presumed-servers.ts';
import { withPartLabel } from '../../../../../src/source/parts/part.ts';
import { serversIn } from '../../../../../src/source/parts/redis-service.ts';
import { rolloutBetween } from '../../../../../src/source/upgrade/rollout.ts';
import { advance, emptyWorld, livePods } from '../../../../../src/topology/state.ts';
import { podState } from '../../../checker/script-cluster.ts';

/** Goal: only a steady, silent workload that was a guess is left out, so that no broken server is. */

const server = podState(0, '10.0.0.1');
const agent: PodState = {
  ...podState(1, ''),
  name: 'agent-0',
  owner: { kind: 'StatefulSet', name: 'agent' },
};
const workload = (name: string) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name },
  spec: { template: { metadata: {}, spec: { containers: [] } } },
});
const { resize: noResize } = rolloutBetween([], []);
const silence = { status: 'unreachable', server: null };
const answer = (masterHost: string | null = null) => ({
  status: 'ok',
  server: { replication: { masterHost } },
});
const socket = (address: string, port: number) =>
  `0: ${address}:${port.toString(16).toUpperCase().padStart(4, '0')} 00000000:0000 0A 0\n`;

function contextOf({
  presumed = ['agent'],
  states = [{ ready: false }, {}] as Partial<PodState>[],
  views = [silence] as object[],
  ofServer = answer() as object,
  sockets = '' as string | null,
  error = 'closed',
  tls = false,
  rolled = ['redis', 'agent'],
}) {
  const events = [
    { kind: 'pod', part: 'redis', pod: server },
    ...states.map((state) => ({ kind: 'pod', part: 'redis', pod: { ...agent, ...state } })),
    { kind: 'view', view: { uid: server.uid, ...ofServer } },
    ...views.map((view) => ({ kind: 'view', view: { uid: agent.uid, ...view } })),
  ] as RunEvent[];
  const objects = withPartLabel(['redis', 'agent'].map(workload), 'redis');
  return {
    plan: { faults: {} },
    setup: {
      objects,
      applied: objects,
      remarks: [],
      redisPorts: new Map([['redis', 6379]]),
      presumed: new Map(presumed.map((name) => [`StatefulSet/${name}`, 'redis'])),
      upgrade: {
        objects,
        rolled: objects.filter(({ metadata }) => rolled.includes(metadata.name)),
        rolledOthers: [],
        restarted: [],
        resize: noResize,
      },
    },
    recorder: {
      events,
      record: (event: RunEvent) => events.push(event),
      get world() {
        return events.reduce(advance, emptyWorld);
      },
    },
    progress: { say: () => {} },
    provider: {
      exec: async () => {
        if (sockets === null) throw new InfrastructureError('no cat');
        return { stdout: Buffer.from(`sl local_address\n${sockets}`) };
      },
    },
    observer: {
      ask: async () => ({ ok: false, error: { class: error } }),
      greet: async () => ({ tls }),
    },
  } as unknown as ObservedContext;
}

const otherPort = socket('00000000', 3000);

test.each([
  ['listens on nothing', ''],
  ['serves a page', otherPort],
])('leaves out a presumed server that %s, with a note', async (_, sockets) => {
  const context = contextOf({ sockets });
  const { setup } = (await withoutPresumedServers(context)) ?? expect.unreachable();
  expect(livePods(context.recorder.world)).toEqual([server]);
  expect(context.recorder.world.pods.get(agent.uid)?.part).toBe('other');
  expect(serversIn(setup.objects)).toMatchObject([{ metadata: { name: 'redis' } }]);
  expect(setup.upgrade).toMatchObject({
    rolled: [{ metadata: { name: 'redis' } }],
    rolledOthers: [{ metadata: { name: 'agent' } }],
  });
  expect(setup.remarks).toEqual([expect.stringMatching(/not tested .* StatefulSet\/agent,/)]);
});

test('restarts the servers in an upgrade that changes only the workload that is left out', async () => {
  const rest = await withoutPresumedServers(contextOf({ rolled: ['agent'] }));
  expect(rest?.setup.upgrade).toMatchObject({
    rolled: [{ metadata: { name: 'redis' } }],
    restarted: ['StatefulSet redis'],
    affectsServers: false,
  });
});

test.each<[string, Parameters<typeof contextOf>[0]]>([
  ['surely is one', { presumed: [] }],
  ['has no other that answers', { presumed: ['agent', 'redis'], ofServer: silence }],
  ['is unready', { states: [{ ready: false }] }],
  ['was unready in between', { states: [{}, { ready: false }, {}] }],
  ['has restarted', { states: [{ containers: [{ ...agent.containers[0], restarts: 1 }] }] }],
  ['has answered before', { views: [answer(), silence] }],
  ['refuses the login', { views: [{ status: 'refused', server: null }] }],
  ["is a replica's master", { ofServer: answer('agent-0.pods') }],
  ['listens on its port', { sockets: socket('00000000', 6379) }],
  ['listens on loopback', { sockets: socket('0100007F', 6379) }],
  ['asks for a login on another port', { sockets: otherPort, error: 'NOAUTH' }],
  ['speaks TLS on another port', { sockets: otherPort, tls: true }],
  ['does not show its ports', { sockets: null }],
])('keeps a silent server that %s', async (_, how) => {
  const context = contextOf(how);
  expect(await withoutPresumedServers(context)).toBeNull();
  expect(livePods(context.recorder.world)).toHaveLength(2);
});
