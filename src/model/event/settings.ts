import type { Place } from '../verdict/fix.ts';
import type { ServiceRoute } from './service-clients.ts';

export type SettingsEvent = ServerSettingsEvent | FreshInstallEvent;

/** Every server and Sentinel that the run deployed, before the first fault and after an upgrade. */
interface ServerSettingsEvent {
  readonly kind: 'server-settings';
  readonly stage: 'installed' | 'upgraded';
  /** The remarks about hooks that production runs in this upgrade, and the run did not. */
  readonly untried?: readonly string[];
  readonly servers: readonly ServerSettings[];
  /** Only where an operator creates the servers. */
  readonly digests?: WorkloadDigests;
}

/** What another run saw of the set-up that this run upgrades to, before its first fault. */
export interface FreshInstallEvent {
  readonly kind: 'fresh-install';
  /** Empty when that run did not get so far. */
  readonly servers: readonly ServerSettings[];
  /** Only where an operator creates the servers. */
  readonly digests?: WorkloadDigests;
  readonly routes: readonly ServiceRoute[];
}

/** The fields that decide an operator's pods, by workload and path. */
export type WorkloadDigests = Readonly<Record<string, Readonly<Record<string, FieldDigests>>>>;

/**
 * Digests of a value without its secrets and generated parts: of all of it, and of its numbers, its
 * switches and the words that the custom resources have too.
 */
export type FieldDigests = readonly [whole: string, explained: string];

export interface ServerSettings {
  readonly pod: string;
  readonly workload: string;
  readonly role: 'master' | 'replica' | 'sentinel';
  /** The configuration file that the server started from; null without one. */
  readonly configFile: string | null;
  /**
   * A configuration that the server did not load, with the names of the settings that
   * differ.
   */
  readonly unloaded?: {
    /** No container mounts the file, and `path` is `VOLUME/PATH`. */
    readonly isUnmounted?: true;
    readonly path: string;
    readonly names: readonly string[];
    readonly place: Place;
  };
  /** Each supplied setting that did not arrive. Its value is left out, because that may be secret. */
  readonly missed?: readonly MissedSetting[];
  /** The files, variables and arguments of which the server's answers do not show whether they arrived. */
  readonly undecided?: readonly string[];
  /** By the words of the directive: `maxmemory`, `sentinel failover-timeout mymaster`. */
  readonly settings: Readonly<Record<string, string>>;
  /**
   * Why some or all of the settings are missing. `isRefused` is false if the server did not answer.
   */
  readonly unread?: { readonly answer: string; readonly isRefused: boolean };
}

export interface MissedSetting {
  readonly name: string;
  readonly by: Supplier;
  readonly place: Place;
}

/** A text that supplies settings. */
export interface Supplier {
  readonly kind: 'file' | 'unmounted-file' | 'variable' | 'arguments';
  /** The file's path, the variable's name, or for arguments the container's name. */
  readonly name: string;
}

/** One sentence for each workload whose answers do not show whether its settings arrived. */
export function unjudgedSettingsOf(servers: readonly ServerSettings[]): readonly string[] {
  const notes = servers.flatMap(({ workload, undecided, unread }) => {
    const why = unread
      ? 'the server did not answer CONFIG GET with its settings'
      : 'some differ, which a script, a CONFIG SET or an operator may do on purpose';
    return undecided
      ? `whether ${workload} got the settings in ${undecided.join(' and ')} was not judged: ${why}`
      : [];
  });
  return [...new Set(notes)];
}

export function supplyText({ kind, name }: Supplier): string {
  return `the ${kind === 'arguments' ? 'arguments of container' : kind.replace('-', ' ')} ${name}`;
}

/**
 * What is stored in place of a secret value. A digest could be guessed, and would differ between two
 * installs that each draw their password.
 */
export const secretValues = {
  current: '[the password]',
  replaced: '[the old password]',
  other: '[a secret]',
} as const;
