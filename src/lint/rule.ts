import type { GeneralFix } from '../checker/fixes/advice.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import type { LiveRedis } from '../live/reading.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Place, Snippet } from '../model/verdict/fix.ts';
import type { Correction, Remedy } from '../remedy/remedy.ts';
import type { SplitSource } from '../source/select/left-out.ts';
import { variableBehind } from '../source/server/likely.ts';
import type { Server } from '../source/server/server.ts';
import type { Failover, Severity } from './result.ts';
import type { ConditionalSeverity } from './severity.ts';
import type { Subject } from './subject.ts';

export interface Problem {
  readonly origin: Origin;
  /** What is wrong. Never quotes a value that could be a secret. */
  readonly message: string;
  /** The server's predecessor has the same mistake, so a required check does not blame the change. */
  readonly isOld?: boolean;
  /** Replaces the rule's `confirm`, where the flags depend on the server. */
  readonly confirm?: string;
  /** Replaces the summary of the rule's fix. */
  readonly summary?: string;
  /** Text for a change that no edits can show, such as a command to run; null for none. */
  readonly snippet?: Snippet | null;
  /** The rule's remedy does not fit what was found. */
  readonly remedy?: null;
  /** Replaces the rule's remedy, where the goals depend on what was found. */
  readonly correction?: Correction | Remedy['write'];
}

export interface LintRule {
  readonly id: string;
  /** `error` only where the set-up surely cannot start or fails a default run. */
  readonly severity: Severity | ConditionalSeverity;
  /**
   * The finding stops nothing that works: it fails no run, undoes no correction of `fix`, and blocks
   * only the change that introduces it.
   */
  readonly isAdvisory?: true;
  /** What the rule finds, in one line. */
  readonly description: string;
  readonly fix: GeneralFix;
  /** The flags of the `run` that would show the effect; with `--only`, those of a `suite`. */
  readonly confirm: string;
  /** Which servers the rule applies to. */
  readonly of: Server['kind'] | 'both';
  /** The directive that is itself the mistake, so that a patch may remove it. */
  readonly faultyDirective?: string;
  /**
   * Null when nothing is wrong, and also when the manifests do not decide it. `previous` is its
   * predecessor in the release that this one upgrades. `leftOut` is what `--only-redis` left out.
   */
  check(server: Subject, previous?: Subject, leftOut?: readonly KubeObject[]): Problem | null;
}

/** A release, including the objects that `--only-redis` dropped. */
export interface LintedRelease extends SplitSource {
  readonly servers: readonly Subject[];
  /** The default namespace of the release's objects. */
  readonly namespace?: string | undefined;
}

export interface ReleaseProblem extends Pick<Problem, 'origin' | 'message' | 'summary'> {
  readonly severity: Severity;
  /** Where to edit, if not in the object. */
  readonly file?: Pick<Place, 'file' | 'line'> | null;
}

/** Maps a server to its counterpart in the previous release, if it has one. */
export type Predecessors = ReadonlyMap<Subject, Subject>;

/** A rule that compares a whole release with the one before. */
export interface ReleaseRule extends Pick<LintRule, 'id' | 'description'> {
  readonly fix: Pick<GeneralFix, 'summary'>;
  readonly severity: Severity | Pick<ConditionalSeverity, 'errorWhen'>;
  /** A whole command for the live set-up, because a run does not show the effect. */
  readonly confirm: string;
  readonly of: 'release';
  check(
    release: LintedRelease,
    previous: LintedRelease,
    predecessors: Predecessors,
  ): readonly ReleaseProblem[];
}

/** Where a setting is, or where it would be added. */
export function originOf(server: Server, name: string): Origin {
  const setting = server.setting(name);
  if (setting.state === 'set') return variableBehind(setting, server) ?? setting.origin;
  const file = server.settings.fileOrigin;
  return file
    ? { object: file.object, path: file.path }
    : (server.launch ?? server.container).origin;
}

export function isDefault(server: Server, ...names: readonly string[]): boolean {
  return names.every((name) => server.setting(name).state === 'default');
}

/** The words of a setting that is surely set; none otherwise. */
export function wordsOf(server: Server, name: string): readonly (string | null)[] {
  const setting = server.setting(name);
  return setting.state === 'set' ? setting.words : [];
}

/** A rule about the present state of a running Redis. */
export interface LiveRule extends Pick<LintRule, 'id' | 'description' | 'fix'> {
  readonly severity: Severity;
  readonly of: 'live';
  /** One clause for each thing that is wrong. */
  check(redis: LiveRedis, failover: Failover, neighbours: Neighbours): readonly string[];
}

/** What surrounds a Redis in one reading. */
export interface Neighbours {
  /** The servers that its namespace declares. */
  readonly declared: readonly Subject[];
  /** Every Redis that was read. */
  readonly all: readonly LiveRedis[];
}
