/** Makes the lookups of new pods fail at once. Both providers run these scripts on their nodes. */
import { type DisturbanceProof, droppedPackets, type PodRef, tableOf } from './disturbance.ts';

/** Lasts until it is healed, by us or by a timer on each node. */
export interface RefusedDns {
  /** Looks names up from the network of a pod that was created meanwhile. */
  proof(pod: PodRef, signal: AbortSignal): Promise<DisturbanceProof>;
  /** Idempotent. */
  heal(signal: AbortSignal): Promise<void>;
}

/** The address of the cluster's DNS Service, on kind and on embedded. */
export const clusterDnsIp = '10.96.0.10';
/** More than the six refusals that Linux sends to one address in a burst. */
export const witnessLookups = 12;

const rateMask = '/proc/sys/net/ipv4/icmp_ratemask';

/**
 * The script's parts that read the node, heal it and refuse. A new pod has a new link to its node,
 * so the rules spare the links that exist, and no pod can start before they hold. The kernel must not
 * limit the rate of its refusals, or most lookups would time out instead.
 */
export function dnsRefusalParts(
  name: string,
  { ip, nft }: Readonly<Record<'ip' | 'nft', string>> = { ip: 'ip', nft: 'nft' },
): [read: string, heal: string, refuse: string] {
  const table = `inet ${tableOf(name)}`;
  return [
    `links=$(${ip} -o link | while IFS=':@ ' read -r _ link _; do printf '"%s", ' "$link"; done)
mask=$(cat ${rateMask})`,
    `! ${nft} list table ${table} >/dev/null 2>&1 || ${nft} delete table ${table} || exit 1`,
    `echo $((mask & ~8)) > ${rateMask}
${nft} -f - <<RULES
create table ${table}
table ${table} {
  counter hit { }
  chain refuse {
    iifname { $links } return
    udp dport 53 counter name hit reject
    tcp dport 53 counter name hit reject with tcp reset
  }
  chain to_node { type filter hook input priority -10; jump refuse; }
  chain to_pods { type filter hook forward priority -10; jump refuse; }
}
RULES`,
  ];
}

/** @param listing the table's counters before the witness's lookups */
export function dnsRefusalProof(pod: string, listing: string, refused: number): DisturbanceProof {
  const own = droppedPackets(listing);
  if (own === null) return { hit: false, detail: 'the refusal of DNS had ended' };
  return {
    hit: refused === witnessLookups,
    detail: `${refused} of ${witnessLookups} test lookups from the new ${pod} failed at once, after ${own} refused queries of its own`,
  };
}
