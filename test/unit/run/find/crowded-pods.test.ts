import { expect, test } from 'vitest';
import type { AskReply } from '../../../../src/pod/observer/observer-protocol.ts';
import type { ObservedContext } from '../../../../src/run/context.ts';
import { neighboursIn, refuseCrowdedPods } from '../../../../src/run/find/crowded-pods.ts';
import type { WorldState } from '../../../../src/topology/state.ts';
import { podState } from '../../checker/script-cluster.ts';
import { ipOf } from '../../checker/script-plan.ts';

/** A second server in a pod is refused, not reported as a lost node. */
function podReporting(named: { readonly ip: string; readonly port: number }, answer: AskReply) {
  const pod = podState(0, ipOf(0));
  const asked: string[] = [];
  const replication = { masterHost: null, masterPort: null, connectedReplicas: [named] };
  const view = { uid: pod.uid, server: { runId: 'own', nodes: [], replication } };
  const context = {
    setup: { redisPorts: new Map([['redis', 6379]]) },
    recorder: {
      world: {
        pods: new Map([[pod.uid, { pod, part: 'redis' }]]),
        views: new Map([[pod.uid, view]]),
      },
    },
    observer: {
      ask: (address: string) => {
        asked.push(address);
        return Promise.resolve(answer);
      },
    },
  };
  return { refuse: refuseCrowdedPods(context as unknown as ObservedContext), asked };
}

const says = (runId: string): AskReply => ({
  ok: true,
  reply: `# Server\r\nredis_version:8.0.2\r\nrun_id:${runId}\r\n`,
});
const refused: AskReply = {
  ok: false,
  error: { class: 'ECONNREFUSED', message: 'refused', outcome: 'rejected' },
};

test('refuses a pod with a second server before any fault', async () => {
  const { refuse } = podReporting({ ip: ipOf(0), port: 6380 }, says('other'));
  await expect(refuse()).rejects.toThrow(
    `has one at ${ipOf(0)}:6379 and one at ${ipOf(0)}:6380. No fault was injected`,
  );
});

test.each<[string, number, AskReply]>([
  ['the same server on its port for TLS', 6380, says('own')],
  ['a port that was announced but is closed', 6380, refused],
])('%s is not a second server, and is asked once', async (_, port, answer) => {
  const { refuse, asked } = podReporting({ ip: ipOf(0), port }, answer);
  await refuse();
  await refuse();
  expect(asked).toEqual([`${ipOf(0)}:${port}`]);
});

test('accepts hostNetwork pods that share an IP', () => {
  const server = (port: number) => ({
    pod: `r-${port}`,
    uid: `${port}`,
    container: 'redis',
    ip: '10.0.0.9',
    port,
    address: `10.0.0.9:${port}`,
  });
  const replication = { masterHost: '10.0.0.9', masterPort: 7000, connectedReplicas: [] };
  const views = new Map([['7001', { server: { nodes: [], replication } }]]);
  const world = { views } as unknown as Pick<WorldState, 'views'>;
  expect(neighboursIn(world, [server(7000), server(7001)])).toEqual([]);
  expect(neighboursIn(world, [server(7001)])).toMatchObject([{ address: '10.0.0.9:7000' }]);
});

test('ignores the server itself and those in other pods', async () => {
  for (const named of [
    { ip: ipOf(0), port: 6379 },
    { ip: ipOf(1), port: 6380 },
  ]) {
    const { refuse, asked } = podReporting(named, says('other'));
    await refuse();
    expect(asked).toEqual([]);
  }
});
