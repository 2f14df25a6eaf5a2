import type { Span } from '../duration.ts';

/**
 * A period in which a failure depends on the host having run. The check states it, and the
 * `host-stall` verdict step decides whether the host explains the failure.
 */
export type HostDependency =
  /** Explained by stalls of more than `slackMs` in total. */
  | { readonly kind: 'deadline'; readonly period: Span; readonly slackMs: number }
  /** Explained by stalls for at least this share of the period, which the report calls `name`. */
  | { readonly kind: 'share'; readonly period: Span; readonly share: number; readonly name: string }
  /** Explained by CPU pressure throughout, which may have starved a process that is not sampled. */
  | { readonly kind: 'cpu-pressure'; readonly period: Span; readonly process: 'app' | 'node' }
  /** Explained if every gap (the longest first) fits the budget without `stalls`. */
  | {
      readonly kind: 'outage';
      readonly gaps: readonly Span[];
      readonly budgetMs: number;
      /** The host's stalls and those of the load's own app. */
      readonly stalls: readonly (Span & { readonly share: number })[];
    };
