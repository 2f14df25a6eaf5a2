import { formatBytes } from '../model/size.ts';

/** What a server says of its memory, and its container's limit. A limit of 0 is none. */
export interface Memory {
  readonly server: { readonly pod: string; readonly uid: string; readonly address: string };
  readonly master: boolean;
  /** What counts against `maxmemory`. */
  readonly usedBytes: number;
  readonly residentBytes: number;
  readonly maxmemoryBytes: number;
  readonly containerBytes: number;
  readonly machineBytes: number;
  readonly evictedKeys: number;
}

export type ShardMemory = readonly Memory[];

/** One bound on what a server can hold. */
export interface Limit {
  readonly pod: string;
  readonly name: 'maxmemory' | 'memory limit' | "machine's memory";
  readonly limitBytes: number;
  readonly usedBytes: number;
  /** What must stay free, and what for. */
  readonly reserve: { readonly bytes: number; readonly purpose: string } | null;
  /** False for a limit that bounds only the default set. */
  readonly enforced: boolean;
}

/** Redis's memory for a byte of the data set, with its own overhead; measured at 1.17. */
export const footprint = 1.2;
/** The share of the free memory that the default set may take. */
const defaultShare = 0.1;
/**
 * The share of `maxmemory` that stays free for the load's keys, the clients' buffers and the error
 * of `footprint`; in an existing set-up also for what its user writes meanwhile.
 */
const reserveShare = { deployed: 0.1, existing: 0.25 };
/** The writes in flight take up to half of this in query buffers. */
const minReserveBytes = 2 * 2 ** 20;
/** What a server without keys uses, with the default replication backlog and our connections. */
const emptyServerBytes = 3 * 2 ** 20;
/** Empty servers from Redis 6.2 to Valkey 9.1 have 2.2 to 3.1 MiB of private memory (RssAnon). */
export const tooLittleMemory = 2 * 2 ** 20;

/** Whether any server can start under a container's memory limit. A limit of 0 is none. */
export function startsUnder(limitBytes: number): boolean {
  return limitBytes === 0 || limitBytes > tooLittleMemory;
}

/**
 * A set-up that the run deployed may be driven to an OOM kill or to a replica that cannot hold the
 * data, because that is a finding. An existing one must survive both a promotion and a fork.
 */
export function limitsOf(memory: Memory, existing: boolean): readonly Limit[] {
  const { server, master, usedBytes, residentBytes, maxmemoryBytes } = memory;
  const ofProcess = (name: Limit['name'], limitBytes: number): Limit => ({
    pod: server.pod,
    name,
    limitBytes,
    usedBytes: existing ? residentBytes : usedBytes,
    // At worst a fork copies every page.
    reserve: existing ? { bytes: limitBytes / 2, purpose: 'for a fork' } : null,
    enforced: true,
  });
  const limits: readonly Limit[] = [
    {
      pod: server.pod,
      name: 'maxmemory',
      limitBytes: maxmemoryBytes,
      usedBytes,
      reserve: { bytes: reserveBytes(maxmemoryBytes, existing), purpose: 'as a reserve' },
      // A replica ignores its maxmemory until it is promoted.
      enforced: master || existing,
    },
    ofProcess('memory limit', memory.containerBytes),
    ofProcess("machine's memory", existing ? memory.machineBytes : 0),
  ];
  return limits.filter(({ limitBytes }) => limitBytes > 0);
}

/** Why this much data cannot fit into a shard; null when it can. */
export function doesNotFit(limits: readonly Limit[], shardBytes: number): string | null {
  const neededBytes = Math.round(shardBytes * footprint);
  const limit = tightestOf(limits.filter(({ enforced }) => enforced));
  return limit && neededBytes > roomBytes(limit)
    ? `its share needs about ${formatBytes(neededBytes)} on ${limit.pod}, which has ${freeText(limit)}`
    : null;
}

/** The largest share of the data set that a shard admits, in whole MiB. */
export function largestShareMib(limits: readonly Limit[]): number {
  const limit = tightestOf(limits.filter(({ enforced }) => enforced));
  return limit ? Math.floor(roomBytes(limit) / footprint / 2 ** 20) : Number.POSITIVE_INFINITY;
}

/** The same for an empty server that the run deploys, from its settings alone. */
export function largestShareOfEmptyMib(maxmemoryBytes: number, containerBytes: number): number {
  const empty: Memory = {
    server: { pod: '', uid: '', address: '' },
    master: true,
    usedBytes: emptyServerBytes,
    residentBytes: emptyServerBytes,
    maxmemoryBytes,
    containerBytes,
    machineBytes: 0,
    evictedKeys: 0,
  };
  return largestShareMib(limitsOf(empty, false));
}

/** Says so when a server of an existing set-up has used more than a fifth of a reserve. */
export function intoReserve(memory: Memory): string | null {
  const limit = limitsOf(memory, true).find(
    (one) => freeBytes(one) < 0.8 * (one.reserve?.bytes ?? 0),
  );
  return limit ? `${limit.pod} has only ${freeText(limit)}` : null;
}

/** How much of the default set a shard may get, and the limit that decides it. */
export function defaultDataLimit(
  limits: readonly Limit[],
): { readonly bytes: number; readonly reason: string } | null {
  const tightest = tightestOf(limits);
  if (!tightest) return null;
  return {
    bytes: (roomBytes(tightest) * defaultShare) / footprint,
    reason: `${tightest.pod} has ${freeText(tightest)}`,
  };
}

function reserveBytes(maxmemoryBytes: number, existing: boolean): number {
  const share = reserveShare[existing ? 'existing' : 'deployed'];
  return Math.max(minReserveBytes, maxmemoryBytes * share);
}

function tightestOf(limits: readonly Limit[]): Limit | undefined {
  return limits.toSorted((a, b) => roomBytes(a) - roomBytes(b))[0];
}

function roomBytes(limit: Limit): number {
  return Math.max(0, freeBytes(limit) - (limit.reserve?.bytes ?? 0));
}

function freeBytes({ limitBytes, usedBytes }: Limit): number {
  return Math.max(0, limitBytes - usedBytes);
}

function freeText(limit: Limit): string {
  const { name, limitBytes, reserve } = limit;
  const kept = reserve
    ? `, and must keep ${formatBytes(Math.round(reserve.bytes))} ${reserve.purpose}`
    : '';
  return `${formatBytes(freeBytes(limit))} free under its ${name} of ${formatBytes(limitBytes)}${kept}`;
}
