import { DeadlineError } from '../../model/errors.ts';
import { parseInfo, replicationOffset } from '../../redis/info.ts';
import type { TopologyContext } from '../context.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';

export interface Server {
  readonly pod: string;
  readonly uid: string;
  readonly address: string;
}

export interface ShardServers {
  readonly master: Server;
  readonly replicas: readonly Server[];
}

/** A place in a replication stream. Its id changes at a promotion and at a restart. */
export interface Position {
  readonly id: string;
  readonly offset: number;
  readonly master: boolean;
}

/** A replica whose offset stands still for this long is not catching up, ms. */
const noProgressMs = 5000;

/** The master of a key and its replicas as of now; null while it has no master. */
export function serversOf(
  { topology, recorder: { world } }: TopologyContext,
  key: string,
): ShardServers | null {
  const owner = topology.ownerOf(world, key);
  if (owner === null) return null;
  const members = topology.shards(world).find(({ masterId }) => masterId === owner.id)?.members;
  const replicas = [...world.views.values()].filter((view) => {
    const id = topology.identityOf(view);
    return id !== null && id !== owner.id && members?.includes(id);
  });
  return { master: owner.view, replicas };
}

/** Null unless the server answers and is a master or a replica with its link up. */
export async function positionOf(
  { observer }: TopologyContext,
  { address }: Server,
): Promise<Position | null> {
  const answer = await observer.ask(address, ['INFO', 'replication']);
  if (!answer.ok) return null;
  const info = parseInfo(String(answer.reply));
  const fields = info.get('replication');
  const [id, offset] = [fields?.get('master_replid'), replicationOffset(info)];
  const master = fields?.get('role') === 'master';
  if (!master && fields?.get('master_link_status') !== 'up') return null;
  return id === undefined || offset === null ? null : { id, offset, master };
}

/** Waits until a replica has reached a position, for as long as it advances towards it. */
export async function catchesUp(
  context: TopologyContext,
  replica: Server,
  goal: Position,
): Promise<boolean> {
  const startUs = context.clock.nowUs();
  let best = -1;
  let advancedMs = 0;
  const what = `${replica.pod} to catch up with its master`;
  const wait = { what, timeoutMs: noProgressMs, everyMs: 50, moreMs: () => advancedMs };
  return await waitExcludingStalls(context, wait, async () => {
    const position = await positionOf(context, replica);
    if (position?.id !== goal.id) return { done: false, seen: 'it is not in sync' };
    if (position.offset >= goal.offset) return { done: true, value: true };
    if (position.offset > best) {
      best = position.offset;
      advancedMs = (context.clock.nowUs() - startUs) / 1000;
    }
    return { done: false, seen: `${goal.offset - position.offset} bytes behind` };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    return false;
  });
}
