/** The form of advice in the catalogues of causes, warnings and lint rules. */
import type { Anchor } from '../../model/event/places.ts';
import type { ServerSettings } from '../../model/event/settings.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import type { Place, Snippet } from '../../model/verdict/fix.ts';
import type { Remedy } from '../../remedy/remedy.ts';

/** The kinds of set-up that may need advice of their own, with their titles. */
export const variants = {
  inCluster: 'In a Redis Cluster',
  withSentinels: 'With Sentinels',
  withPassword: 'With a password',
  withJobs: 'With a queue',
} as const;

export type Variant = keyof typeof variants;

export type SuggestedFlag = '--probe' | '--only-redis' | '--data' | '--beside';

/**
 * Null if the fix may be printed, and otherwise what the set-up has already.
 * @param reported the settings of each of the server's pods, if a run has read them
 */
export type Precondition = (
  server: ServerFacts,
  reported: readonly ServerSettings['settings'][],
) => string | null;

/** A fix as a catalogue has it, for any set-up. */
export interface GeneralFix {
  /** One sentence without a final period. */
  readonly summary: string;
  readonly remedy?: Remedy | null;
  /**
   * For a fix that names a setting and has no remedy to check it. `shown`: the finding's own evidence
   * is that the set-up lacks what the fix asks for. `asks-to-look`: the fix changes nothing.
   */
  readonly precondition?: Precondition | 'shown' | 'asks-to-look';
  /** What is left to try where the fix is in force. Without it, no fix is known there. */
  readonly rest?: string;
  /** An example to adapt, for a change that has no remedy. */
  readonly snippet?: Snippet | null;
}

/** The fix of a cause or a warning, before a run gives it a place. */
export interface Advice extends GeneralFix, Readonly<Partial<Record<Variant, Advice>>> {
  /** Where to make a change that has no edits, the most exact first; empty when that is not in the manifests. */
  readonly at: readonly Anchor[];
  /** The summary's second remedy, for a set-up or for files that do not allow the first. */
  readonly otherwise?: Remedy;
  /** The object that the evidence names, in place of `at`. */
  readonly place?: Place;
  /** The defect shows in the fault's victim, so of several workloads its own is meant. */
  readonly inVictim?: true;
  /** The workload that the evidence points at. No other one's place is named. */
  readonly workload?: string | undefined;
  /** The advice points to tuned options, which a run fills in for the client library in use. */
  readonly tunes?: true;
  /** The summary for a run that already had the flag which the usual one suggests. */
  readonly ifGiven?: { readonly flag: SuggestedFlag; readonly summary: string };
}

export const inConfig = ['server-config', 'server-workload'] as const;
export const inScript = ['server-script', 'server-workload'] as const;
export const inSentinelScript = ['sentinel-script', 'sentinel-workload'] as const;
export const inWorkload = ['server-workload'] as const;
export const sentinelWorkload = ['sentinel-workload'] as const;
export const inApp = ['app-workload'] as const;

/** The line that sets a directive, or else the configuration to add it to. */
export function atSetting(name: string): readonly Anchor[] {
  return [`setting ${name}`, ...inConfig];
}

export function atSentinelSetting(name: string): readonly Anchor[] {
  return [`sentinel ${name}`, 'sentinel-config', 'sentinel-workload'];
}
