import { InfrastructureError } from '../../model/errors.ts';
import { tableOf, witnessTimeoutMs } from '../disturbance.ts';
import {
  clusterDnsIp,
  dnsRefusalParts,
  dnsRefusalProof,
  type RefusedDns,
  witnessLookups,
} from '../dns-refusal.ts';
import type { Provider, UndoLog } from '../provider.ts';
import { nodeContainers } from './container-runtime.ts';
import { onNode, saidBy, undoNodeDisturbance } from './node-disturbance.ts';
import { inSandboxScript, timedScript } from './node-scripts.ts';
import type { Nodes } from './pod-firewall.ts';
import { podOnNode } from './pod-on-node.ts';

/** Prints how many datagrams were refused in a row. `read` exits with 1 then, and above 128 at its timeout. */
const witness = `for ((n = 0; n < ${witnessLookups}; n++)); do
  exec 3<>/dev/udp/${clusterDnsIp}/53 && printf x >&3 || break
  read -r -n 1 -t ${witnessTimeoutMs / 1000} -u 3 2>/dev/null
  [ $? = 1 ] || break
done
echo $n`;

/** Every node refuses, because the scheduler chooses the new pod's node. */
export function dnsRefusal(
  { runtime: { program }, clusterName }: Nodes,
  undo: UndoLog,
  list: Provider['list'],
): NonNullable<Provider['refuseDns']> {
  return async ({ name, healAfterMs }, signal) => {
    const undos: (readonly [string, Parameters<UndoLog['record']>[0]])[] = [];
    const heal: RefusedDns['heal'] = async (until) => {
      for (const [id, record] of undos) {
        await undoNodeDisturbance(record, until);
        await undo.done(id);
      }
      undos.length = 0;
    };
    for (const { name: node } of await nodeContainers(program, clusterName, signal)) {
      const record = { kind: 'node-disturbance', provider: program, node, name };
      undos.push([await undo.record(record), record]);
      const script = timedScript(name, dnsRefusalParts(name), healAfterMs);
      const begun = await onNode(program, node, script, signal);
      if (begun.exitCode === 0) continue;
      await heal(signal);
      throw new InfrastructureError(`node ${node} cannot refuse DNS: ${saidBy(begun)}`);
    }
    return {
      heal,
      async proof({ name: pod, uid }, until) {
        const found = (await list('Pod', null, until)).find(({ metadata }) => metadata.uid === uid);
        if (!found) return { hit: false, detail: `the new ${pod} is gone` };
        const on = async (script: string): Promise<string> =>
          saidBy(await onNode(program, podOnNode(found).node, script, until));
        const listing = await on(`nft list counters table inet ${tableOf(name)}`);
        return dnsRefusalProof(pod, listing, Number(await on(inSandboxScript(uid, witness))) || 0);
      },
    };
  };
}
