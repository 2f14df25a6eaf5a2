import type { Fix, Place } from '../model/verdict/fix.ts';

/** `error`: the set-up cannot start, or fails a default run. */
export type Severity = 'error' | 'warning';

export interface LintFinding {
  /** The id of the rule. */
  readonly id: string;
  readonly severity: Severity;
  /** The object's namespace, with `--live` and where the servers are in several. */
  readonly namespace?: string;
  readonly message: string;
  readonly fix: Fix & { readonly place: Place };
  /** The command that would show the effect in a running set-up. */
  readonly confirm: string;
  /** For a client, a directive or an advisory rule, in a comparison: whether the first release lacks it. */
  readonly isNew?: boolean;
  /** The namespace that a client's host newly names, and that no object of the release has. */
  readonly unknownNamespace?: string;
  /** With a base: an error of a server that the base has too. */
  readonly isOldError?: true;
}

export interface LintedServer {
  /** `StatefulSet redis` */
  readonly workload: string;
  /** As for a finding. */
  readonly namespace?: string;
  readonly container: string;
  readonly kind: 'data' | 'sentinel';
  /** Its configuration comes from where the manifests do not show it, so most rules say nothing. */
  readonly settingsHidden: boolean;
}

/** What `lint --json` prints. */
export interface LintResult {
  readonly servers: readonly LintedServer[];
  /** Errors first, then by file and line. */
  readonly findings: readonly LintFinding[];
  /** The findings that an annotation suppresses. */
  readonly suppressed: readonly LintFinding[];
  /** What `--only-redis` left out, unsupported servers and hidden variables; one line each. */
  readonly notes?: readonly string[];
  /** With `--state-only`: how many findings on the design were left out. */
  readonly adviceCount?: number;
  /** The plan's `setup.assumes`. */
  readonly assumes?: readonly string[];
  /** No source was named, so the default shipped manifests were read. */
  readonly isDefaultSource?: true;
}

/** What `lint --live --json` prints. */
export interface LiveResult extends LintResult {
  readonly context: string;
  readonly redises: readonly LiveRow[];
}

/** One running Redis. */
export interface LiveRow {
  readonly namespace: string;
  /** `StatefulSet redis`; those of the data servers come first. */
  readonly workloads: readonly string[];
  /** Null when its pods have no label of their own. */
  readonly selector: string | null;
  /** `RedisFailover cache`; null without an operator. */
  readonly operatorResource: string | null;
  readonly topology: 'cluster' | 'sentinel' | 'replication' | 'standalone' | 'unknown';
  readonly dataServers: number;
  readonly sentinels: number;
  /** Of all masters together; null when unread. */
  readonly dataBytes: number | null;
  /** The sum of each master's maxmemory or memory limit, whichever is lower; null without one. */
  readonly limitBytes: number | null;
  /** Null when unread. The workload is null for the addresses of no known pod. */
  readonly clients:
    | readonly {
        readonly workload: Readonly<Record<'namespace' | 'kind' | 'name', string>> | null;
        readonly connections: number;
      }[]
    | null;
  readonly failover: Failover;
  /** Whether one of its workloads has not yet replaced all pods of an earlier revision. */
  readonly rolling: boolean;
  /** The command that writes a plan to rehearse a failover on a copy. */
  readonly rehearse: string;
}

/** Whether a Redis can fail over now. With `none` it has no failover by design. */
export interface Failover {
  readonly answer: 'yes' | 'no' | 'unread' | 'none' | 'not-judged';
  /** Null for `yes`. */
  readonly reason: string | null;
  /** The steps of a write that a `yes` does not cover. Left out if there is none. */
  readonly notJudged?: readonly string[];
}

/** Sorts errors before warnings. */
export function bySeverity(a: { severity: Severity }, b: { severity: Severity }): number {
  return Number(b.severity === 'error') - Number(a.severity === 'error');
}
