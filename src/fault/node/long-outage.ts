import { longestReturnMs } from '../../expectations/client-return.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { parseAddress } from '../../redis/address.ts';
import { tolerated, untilHealed } from '../dose.ts';
import type { Fault, Injection } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { disturbAll, provenAgain } from './disturb.ts';

/** Longer than the 30 s or 60 s after which many clients stop reconnecting. */
const outageMs = 90_000;

/**
 * Every server refuses its clients, and meanwhile a new pod of each client starts. The servers,
 * their Sentinels and their probes still reach each other, so only the clients are tested.
 */
export const longOutage: Fault = {
  name: 'long-outage',
  victimWas: 'closed to clients',
  summary:
    "Resets and refuses the clients' connections for 90 s, and starts a new pod of each client meanwhile",
  class: 'one-pod',
  ends: 'never',
  ...tolerated,
  ...untilHealed,
  refusesClients: true,
  shownBy: 'its-proof',
  aims: 'itself',
  needs: () => ['node-access', 'workload-scale'],
  dosing: { durationMs: () => outageMs },
  choose: (choice) => everyServer(choice, 'long-outage'),
  async inject(injection) {
    const { spared, witnessOf, startPods } = await injection.findClients();
    const cuts = await disturbAll(injection, (target) => {
      const port = injection.portOf(target);
      const witness = { pod: witnessOf(target), ip: target.ip, port };
      return {
        how: 'cut',
        from: null,
        except: spared,
        ports: [port],
        answer: 'reset',
        inboundOnly: true,
        witness,
        witnessName: 'a client',
      };
    });
    await Promise.all(injection.targets.map((one) => closeConnections(injection, one, spared)));
    return [...cuts.map(provenAgain), await startPods()];
  },
  releasesWithinMs: longestReturnMs,
  lastsMs: () => outageMs,
};

/**
 * The rules reset a connection only at its next packet, which an idle subscriber never sends. Where
 * CLIENT is denied, such a connection stays open.
 */
async function closeConnections(
  { ask }: Injection,
  target: FaultTarget,
  spared: readonly string[],
): Promise<void> {
  const listing = await ask(target, ['CLIENT', 'LIST']).catch(() => '');
  for (const id of clientIds(String(listing), spared)) {
    await ask(target, ['CLIENT', 'KILL', 'ID', id]).catch(() => {});
  }
}

/** The connections in a reply to CLIENT LIST, without Unix sockets and links to a master. */
export function clientIds(listing: string, spared: readonly string[]): readonly string[] {
  return [...listing.matchAll(/^id=(\d+) addr=(\S+:[1-9]\d*) .*? flags=(\S+)/gm)].flatMap(
    ([, id = '', address = '', flags = '']) =>
      flags.includes('M') || spared.includes(parseAddress(address).host) ? [] : id,
  );
}
