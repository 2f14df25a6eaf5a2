import { expect, test } from 'vitest';
import type { ClusterNode, ServerView } from '../../../src/model/view.ts';
import { formatAddress } from '../../../src/redis/address.ts';
import { meetingPlace } from '../../../src/topology/cluster/form.ts';

/**
 * Goal: the pod's address is given up only where nobody could meet the node there.
 * Method: a node at 10.0.0.1:6379 behind a Service that maps both ports, changed in one thing a case.
 */
interface Case {
  readonly own?: Partial<ClusterNode>;
  readonly version?: string;
  readonly replies?: Readonly<Record<string, unknown>>;
}
const config = '10.0.0.1:6379 CONFIG GET cluster-port';
const myId = '10.96.0.100:7000 CLUSTER MYID';

async function place({ own, version = '7.0.15', replies }: Case): Promise<string> {
  const node = {
    id: 'a',
    ip: '10.96.0.100',
    port: 7000,
    busPort: 17000,
    flags: ['myself'],
    ...own,
  };
  const server = { version, nodes: [node] } as unknown as ServerView;
  const said: Record<string, unknown> = {
    [config]: ['cluster-port', '0'],
    [myId]: 'a',
    ...replies,
  };
  const pod = { host: '10.0.0.1', port: 6379 };
  return formatAddress(
    await meetingPlace(
      pod,
      server,
      async (at, argv) => said[[formatAddress(at), ...argv].join(' ')],
    ),
  );
}

test.each<[string, Case]>([
  ['its bus port is mapped', {}],
  ['CONFIG is refused as well', { replies: { [config]: null } }],
])('a node is met at its announced address when %s', async (_name, given) => {
  expect(await place(given)).toBe('10.96.0.100:7000');
});

test.each<[string, Case]>([
  ['it announces the bus port that it listens on', { own: { busPort: 16379 } }],
  ['that port is its cluster-port', { replies: { [config]: ['cluster-port', '17000'] } }],
  ['it announces no IP', { own: { ip: '' }, replies: { ':7000 CLUSTER MYID': 'a' } }],
  ['nobody answers at the announced address', { replies: { [myId]: null } }],
  ['another node answers there', { replies: { [myId]: 'b' } }],
  ['redis-cli does not read the announced bus port yet', { version: '6.2.14' }],
])('a node is met at its pod when %s', async (_name, given) => {
  expect(await place(given)).toBe('10.0.0.1:6379');
});
