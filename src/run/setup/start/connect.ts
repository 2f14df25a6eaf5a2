import type { TopologyContext } from '../../context.ts';
import { refuseProxies } from '../../find/ask-servers.ts';
import { discoveredServersText } from '../../find/found-text.ts';
import { refuseMultipleSetups } from '../../find/multiple-setups.ts';
import type { Watching } from './deploy.ts';
import { detectTopology } from './detect-topology.ts';
import { awaitFirstPolls } from './form.ts';

/** Connects to the observer and finds out from the servers' answers what the set-up is. */
export async function connect(watching: Watching): Promise<TopologyContext> {
  const seen = await watching.connectObserver();
  await awaitFirstPolls(seen);
  await refuseProxies(seen);
  await refuseMultipleSetups(seen);
  const topology = await detectTopology(seen);
  seen.progress.say(discoveredServersText(seen, topology));
  return { ...seen, topology };
}
