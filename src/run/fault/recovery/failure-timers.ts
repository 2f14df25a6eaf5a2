import { unansweredNodes } from '../../../redis/cluster-nodes.ts';
import { longestSilenceMs } from '../../../redis/sentinel.ts';
import type { TopologyContext } from '../../context.ts';
import { redisServers, sentinelServers } from '../../watch/world.ts';

/** A healthy server answers a ping well within this time, and Sentinels ping once a second. */
const answersWithinMs = 3000;

/**
 * Whether some server is counting towards its node timeout: it has had no answer from a master, or
 * with `any` from any voter. Flags show that only once the timeout is over, so the servers are asked
 * for their ping times. A server that does not tell counts as one that is.
 */
export async function isFailureTimerRunning(
  context: Pick<TopologyContext, 'recorder' | 'setup' | 'observer'>,
  peers: 'masters' | 'any',
): Promise<boolean> {
  const { views, sentinels } = context.recorder.world;
  const isSilent = async (address: string, argv: string[], shows: (reply: unknown) => boolean) => {
    const login = argv[0] === 'SENTINEL' ? ({ kind: 'sentinel' } as const) : {};
    const answer = await context.observer.ask(address, argv, login);
    return !answer.ok || shows(answer.reply);
  };
  const ofNodes = redisServers(context)
    .filter(({ uid }) => views.get(uid)?.server?.clusterEnabled !== false)
    .map(({ address }) =>
      isSilent(address, ['CLUSTER', 'NODES'], (reply) =>
        unansweredNodes(String(reply), answersWithinMs).some(
          ({ slots }) => peers === 'any' || slots.length > 0,
        ),
      ),
    );
  const ofSentinels = sentinelServers(context).flatMap(({ uid, address }) => {
    const masters = peers === 'any' ? (sentinels.get(uid)?.sentinel?.masters ?? []) : [];
    return [['MASTERS'], ...masters.map(({ name }) => ['SENTINELS', name])].map((words) =>
      isSilent(
        address,
        ['SENTINEL', ...words],
        (reply) => longestSilenceMs(reply) > answersWithinMs,
      ),
    );
  });
  return (await Promise.all([...ofNodes, ...ofSentinels])).includes(true);
}
