import type { TopologyContext } from '../../context.ts';
import { findHiddenSentinels, refuseProxies } from '../../find/ask-servers.ts';
import { discoveredServersText } from '../../find/found-text.ts';
import { refuseMultipleSetups } from '../../find/multiple-setups.ts';
import { logIn } from '../login/log-in.ts';
import type { Watching } from './deploy.ts';
import { detectTopology } from './detect-topology.ts';
import { awaitFirstPolls } from './form.ts';

/** Connects to the observer and detects the topology from the servers' replies. */
export async function connect(
  watching: Pick<Watching, 'connectObserver'>,
): Promise<TopologyContext> {
  const observed = await awaitFirstPolls(await logIn(await watching.connectObserver()));
  if (await findHiddenSentinels(observed)) await awaitFirstPolls(observed);
  await refuseProxies(observed);
  await refuseMultipleSetups(observed);
  const topology = await detectTopology(observed);
  observed.progress.say(discoveredServersText(observed, topology), 'detail');
  return { ...observed, topology };
}
