import { isIPv6 } from 'node:net';

export interface PodRef {
  readonly name: string;
  readonly uid: string;
}

/** Something that is done to a running pod from its node, without changing the pod itself. */
export type Disturbance =
  | Delay
  | {
      /**
       * SIGSTOP for every process of the container: it answers nobody, although its port still
       * accepts connections.
       */
      readonly how: 'pause';
      readonly container: string;
    }
  | {
      /** The node takes no new pods, as before maintenance; those that are there stay. */
      readonly how: 'cordon';
    }
  | {
      /** The disk of one of the pod's claims has no space left. Needs `disk-space`. */
      readonly how: 'fill';
      readonly claim: string;
    }
  | {
      /** Packets are dropped in the pod's network namespace, also those of open connections. */
      readonly how: 'cut';
      /** Only to and from these addresses; null for all. */
      readonly from: readonly string[] | null;
      /** Packets from these addresses pass, and so do the replies to the pod's own connections. */
      readonly except?: readonly string[];
      /** Only for these ports, at either end; null for all. */
      readonly ports: readonly number[] | null;
      /**
       * Drops this many of a hundred packets at random, as on a bad line; left out for all of them.
       */
      readonly percent?: number;
      /** Spares what the pod sends. A UDP sender would otherwise get EPERM instead of a timeout. */
      readonly inboundOnly?: true;
      /** What TCP connections get instead of a dropped packet; left out for nothing. */
      readonly answer?: 'reset';
      /**
       * The connection that proves the cut: from a pod on the other side to this address and port
       * of the victim.
       */
      readonly witness: { readonly pod: PodRef; readonly ip: string; readonly port: number };
      /** What the proof calls that connection; left out for "a peer". */
      readonly witnessName?: string;
    };

/** Every IPv4 packet that leaves the pod is held back, also those of open connections. */
export interface Delay {
  readonly how: 'slow';
  /** The pod's address. */
  readonly ip: string;
  readonly delayMs: number;
  /** A packet's delay differs from `delayMs` by up to this much. Packets keep their order. */
  readonly jitterMs: number;
}

export type Cut = Extract<Disturbance, { how: 'cut' }>;

/** Whether a disturbance has an effect, as the node sees it. */
export interface DisturbanceProof {
  readonly hit: boolean;
  readonly detail: string;
}

/** A disturbance that lasts until it is healed, by us or by the timer on its node. */
export interface Disturbed {
  proof(signal: AbortSignal): Promise<DisturbanceProof>;
  /**
   * Heals it. Idempotent, and no error when the target is gone.
   * @returns false when it had already been healed, by the timer or because the target is gone
   */
  heal(signal: AbortSignal): Promise<boolean>;
}

/**
 * How long a witness waits for its connection, ms. It is shorter than the time after which a SYN is
 * repeated.
 */
export const witnessTimeoutMs = 500;

/** The name of our tables, units and files on a node, by which we recognise them. */
export function disturbanceName(faultId: string, { uid }: PodRef): string {
  const id = faultId
    .toLowerCase()
    .replace('.', 'r')
    .replace(/[^a-z0-9]/g, '');
  return `rkc-${id}-${uid.replace(/[^a-z0-9]/gi, '').slice(0, 8)}`;
}

/** nft does not allow dashes in a table's name. */
export function tableOf(name: string): string {
  return name.replaceAll('-', '_');
}

/**
 * The rules of a cut. They have a table of their own that is made with `create`, because `add` or a
 * plain `table` would silently double the rules of an existing one (nft 1.0.6).
 */
export function cutTable(
  name: string,
  { from, except, ports, answer, percent, inboundOnly }: Omit<Cut, 'how' | 'witness'>,
): string {
  const table = tableOf(name);
  // Our own reset would pass the other chain and be dropped there, so resets are let through.
  const statement =
    answer === 'reset'
      ? 'tcp flags & rst != rst counter name hit reject with tcp reset'
      : 'counter name hit drop';
  // Packets from a pod to itself never leave it.
  const statements = (edge: 'saddr' | 'daddr') =>
    percent === undefined
      ? [statement]
      : ['counter name seen', `numgen random mod 100 < ${percent} ${statement}`].map(
          (one) => `${edge === 'saddr' ? 'iifname' : 'oifname'} != "lo" ${one}`,
        );
  const transport = answer === 'reset' ? 'tcp' : 'meta l4proto { tcp, udp } th';
  const matches = (edge: 'saddr' | 'daddr') =>
    (from === null ? [''] : familiesOf(from).map(([family, ips]) => `${family} ${edge} ${ips} `))
      .flatMap((peers) =>
        ports === null
          ? [peers]
          : ['sport', 'dport'].map((end) => `${peers}${transport} ${end} { ${ports.join(', ')} } `),
      )
      .flatMap((match) => statements(edge).map((one) => `    ${match}${one}`))
      .join('\n');
  // A pod that is cut off from everything still reaches itself. It also answers neighbour
  // discovery, as it does ARP, or its node would send ICMP errors in its place.
  const isTotal = from === null && ports === null && percent === undefined;
  const spared = (device: 'iifname' | 'oifname') =>
    isTotal
      ? `    ${device} "lo" accept\n    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept\n`
      : '';
  const exceptions = [
    ...familiesOf(except ?? []).map(([family, ips]) => `    ${family} saddr ${ips} accept\n`),
    except && ports ? `    tcp sport { ${ports.join(', ')} } accept\n` : '',
  ].join('');
  return `create table inet ${table}
table inet ${table} {
  counter hit { }
  counter seen { }
  chain in {
    type filter hook input priority -300; policy accept;
${spared('iifname')}${exceptions}${matches('saddr')}
  }
  chain out {
    type filter hook output priority -300; policy accept;
${spared('oifname')}${inboundOnly ? '' : matches('daddr')}
  }
}
`;
}

function familiesOf(addresses: readonly string[]): [string, string][] {
  const set = (ips: readonly string[]) => `{ ${ips.join(', ')} }`;
  const six = addresses.filter((ip) => isIPv6(ip));
  const four = addresses.filter((ip) => !isIPv6(ip));
  return [
    ...(four.length > 0 ? [['ip', set(four)] as [string, string]] : []),
    ...(six.length > 0 ? [['ip6', set(six)] as [string, string]] : []),
  ];
}

/** How many packets the rules dropped, from `nft list counters`; null when it printed no number. */
export function droppedPackets(listing: string): number | null {
  return packetsOf(listing, 'hit');
}

function packetsOf(listing: string, counter: 'hit' | 'seen'): number | null {
  const found = new RegExp(`counter ${counter} \\{\\s*packets (\\d+)`).exec(listing)?.[1];
  return found === undefined ? null : Number(found);
}

/** Packet loss is proven by dropped packets, at most five standard deviations fewer than planned. */
export function lossProof(listing: string, percent: number): DisturbanceProof {
  const [dropped, seen] = [packetsOf(listing, 'hit'), packetsOf(listing, 'seen')];
  if (dropped === null || seen === null) return { hit: false, detail: 'its rules are not there' };
  const expected = (seen * percent) / 100;
  const hit = dropped > 0 && dropped >= expected - 5 * Math.sqrt(expected);
  return { hit, detail: `${dropped} of ${seen} packets dropped` };
}

/**
 * A cut is proven by dropped packets, and by a peer that gets no answer (or a reset, where the cut
 * sends one).
 */
export function cutProof(
  dropped: number | null,
  dialled: 'connected' | 'refused' | 'silent',
  answer?: 'reset',
  witness = 'a peer',
) {
  if (dropped === null) return { hit: false, detail: 'its rules are not there' };
  const packets = `${dropped} packets ${answer === 'reset' ? 'reset' : 'dropped'}`;
  if (answer === 'reset' && dialled === 'refused' && dropped > 0) {
    return { hit: true, detail: `${packets}, ${witness} gets no other answer` };
  }
  if (answer === undefined && dialled === 'silent' && dropped > 0) {
    return { hit: true, detail: `${packets}, ${witness} gets no answer` };
  }
  const peer = dialled === 'silent' ? `${witness} gets no answer` : `${witness} is ${dialled}`;
  return { hit: false, detail: `${packets}, ${peer}` };
}
