import { isIPv4 } from 'node:net';
import { InfrastructureError } from '../../model/errors.ts';
import type { AddressOffer } from '../provider.ts';
import type { ContainerRuntime } from './container-runtime.ts';
import { onNode, saidBy } from './node-disturbance.ts';

/** kindnet's IPAM is host-local. It has a file for each address in use, and continues after this one. */
const findCursor = `set -eu
cursor=$(ls /run/cni-ipam-state/*/last_reserved_ip.0)`;

/**
 * Moves the node's cursor to just before the address, until the offer is disposed of. That needs no
 * undo in the journal: wherever the cursor is, host-local assigns only free addresses.
 */
export async function offerAddress(
  program: ContainerRuntime['program'],
  { ip, node }: AddressOffer,
  signal: AbortSignal,
): Promise<AsyncDisposable> {
  if (!isIPv4(ip)) throw new InfrastructureError(`${ip} is no IPv4 address`);
  const previous = ip.replace(/\d+$/, (last) => String(Number(last) - 1));
  const script = `${findCursor}
while [ -e "$(dirname "$cursor")/${ip}" ]; do
  [ $SECONDS -lt 15 ] || { echo 'it is still in use'; exit 1; }
  sleep 0.2
done
cat "$cursor"
printf %s ${previous} > "$cursor"`;
  const moved = await onNode(program, node, script, signal);
  if (moved.exitCode !== 0)
    throw new InfrastructureError(`node ${node} cannot offer ${ip}: ${saidBy(moved)}`);
  const before = moved.stdout.toString('utf8').trim();
  return {
    // Otherwise the next pods would get the old addresses of further servers.
    async [Symbol.asyncDispose]() {
      if (!isIPv4(before) || signal.aborted) return;
      await onNode(program, node, `${findCursor}\nprintf %s ${before} > "$cursor"`, signal);
    },
  };
}
