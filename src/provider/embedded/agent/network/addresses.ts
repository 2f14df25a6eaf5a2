import { InfrastructureError } from '../../../../model/errors.ts';
import { clusterDnsIp } from '../../../dns-refusal.ts';

/** The node's networks; they exist only in its own network namespace. */
export const podCidr = '10.244.0.0/16';
export const serviceCidr = '10.96.0.0/16';
export const loadBalancerCidr = '172.18.255.0/24';
export const nodeIp = '172.18.0.2';
/** The next hop of every pod, on the host end of each veth. */
export const podGateway = '10.244.0.1';
export const dnsIp = clusterDnsIp;
export const apiServiceIp = '10.96.0.1';

/**
 * The MAC address of every host end. It is constant so that pods can have a permanent neighbour
 * entry.
 */
export const gatewayMac = 'ee:ee:ee:ee:ee:ee';

/** A pod's MAC address follows from its IP address, so that both ends know it without ARP. */
export function podMac(ip: string): string {
  const bytes = ip.split('.').map((part) => Number(part).toString(16).padStart(2, '0'));
  return `0a:58:${bytes.join(':')}`;
}

/**
 * Assigns addresses and reuses one only when told to. Another pod at a dead pod's address is a
 * fault of its own.
 */
export class AddressPool {
  #next: number;
  readonly #offers = new Map<string, string | null>();
  readonly #prefix: readonly number[];
  readonly #size: number;

  /**
   * `cidr` has the form `10.244.0.0/16`, with whole bytes only; the first `skip` addresses are not
   * used.
   */
  constructor(cidr: string, skip: number) {
    const [base = '', bits = ''] = cidr.split('/');
    this.#prefix = base.split('.').map(Number);
    this.#size = 2 ** (32 - Number(bits)) - 1;
    this.#next = skip;
  }

  /** The next address of this taker; null withdraws the offer. */
  offer(taker: string, ip: string | null): void {
    this.#offers.set(taker, ip);
  }

  take(taker = ''): string {
    const offered = this.#offers.get(taker);
    this.#offers.delete(taker);
    if (offered) return offered;
    if (this.#next >= this.#size) {
      throw new InfrastructureError(
        `all ${this.#size} addresses of ${this.#prefix.join('.')} were used in this run`,
      );
    }
    const offset = this.#next++;
    const [a = 0, b = 0, c = 0, d = 0] = this.#prefix;
    return [a, b, c + (offset >> 8), d + (offset & 255)].join('.');
  }
}
