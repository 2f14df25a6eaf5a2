import { namesIn } from '../../live/read/read-profile.ts';
import type { ObservedContext } from '../context.ts';
import { redisServers } from '../watch/world.ts';

/** ACL LOG names the channel if that was denied, and otherwise the command. */
const ofHello = ['__sentinel__:hello', 'subscribe', 'publish'];

/** Asks the servers why Sentinels that reach them may not have found each other. No log says so. */
export async function recordDeniedHello(context: ObservedContext): Promise<void> {
  const { observer, recorder } = context;
  if (recorder.world.sentinels.size === 0) return;
  const ask = async ({ pod, address }: { pod: string; address: string }): Promise<void> => {
    const denied = namesIn(await observer.ask(address, ['ACL', 'LOG', '128']), 'object');
    if (denied?.some((one) => ofHello.includes(one)))
      recorder.record({ kind: 'hello-denied', pod });
  };
  await Promise.all(redisServers(context).map(ask));
}
