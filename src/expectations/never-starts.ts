/** When a server's own log proves that restarting its container cannot help. */
import type { RefusedStartEvent } from '../model/event/lifecycle.ts';
import type { RunEvent } from '../model/event.ts';
import { isOperatorOwned, type PodState } from '../model/kube/pod.ts';
import { unresolvedDirectives, withoutColours, withoutPrefix } from './log-lines.ts';
import { dataRefusals, refusalsIn } from './start-refusals.ts';

/** Why one instance of a container refused to start. */
export interface FatalRefusal {
  /** The end of a sentence about the server. It quotes no argument, which may be a secret. */
  readonly reason: string;
  /** The decisive lines without process id and time; equal for identical exits. */
  readonly text: string;
}

const serving = /Ready to accept connections|ready to accept connections on port|Sentinel ID is/;
/** A lookup that failed, in Redis or in the start script. The name may resolve next time. */
const unresolved =
  /(?:can't|cannot|could not|couldn't|unable to|failed to) resolve|name or service not known|name does not resolve|failure in name resolution|NXDOMAIN|bad address|unknown host/i;
/**
 * Directives whose address a start script looks up. A lookup that fails leaves it empty without a
 * word, and does so again at the first restart, which comes at once.
 */
const takesAddress =
  /^(?:replicaof|slaveof|bind|[\w-]+-announce-\w+|sentinel (?:monitor|announce-\w+|known-\w+))$/;

/** The refusal in the log of an instance that has exited; null when another start may succeed. */
export function fatalRefusal(log: string): FatalRefusal | null {
  const all = withoutColours(log).split(/\r?\n/);
  // What a server logged while it served, such as a sync that it could not load, is no refusal.
  if (all.some((line) => serving.test(line) || unresolved.test(line))) return null;
  const lines = all.map((line) => withoutPrefix(line.trimEnd()));
  const bannerAt = lines.findLastIndex((line) => line.includes('*** FATAL CONFIG FILE ERROR'));
  if (bannerAt >= 0) return refusedDirective(lines.slice(bannerAt + 1));
  const unknown = unresolvedDirectives(lines.join('\n'));
  const name = /^[\w.-]+/.exec(unknown[0] ?? '')?.[0].toLowerCase();
  if (name) return { reason: `refuses the directive ${name}`, text: unknown.join('\n') };
  const refusals = refusalsIn(lines);
  const module = refusals.find(({ id }) => id === 'missing-module');
  if (module) return { reason: 'cannot load a module', text: module.line };
  const unreadable = refusals.flatMap(({ id, line }) => (dataRefusals.includes(id) ? line : []));
  if (unreadable.length === 0) return null;
  return { reason: 'cannot read its data files', text: unreadable.join('\n') };
}

/** config.c quotes the line that it refuses, and says why in the next. */
function refusedDirective(lines: readonly string[]): FatalRefusal | null {
  const quotedAt = lines.findIndex((line) => line.startsWith(">>> '"));
  const [quoted = '', complaint = ''] = quotedAt < 0 ? [] : lines.slice(quotedAt);
  const directive = /^>>> '((?:sentinel )?[\w-]+)/i.exec(quoted)?.[1]?.toLowerCase();
  if (directive === undefined) return null;
  if (takesAddress.test(directive) && !complaint.includes('Duplicate master name')) return null;
  // A script that asks elsewhere for a value leaves it empty until it gets an answer.
  if (/^>>> '[\w-]+\s*(?:"")?'$/.test(quoted)) return null;
  return { reason: `refuses the directive ${directive}`, text: `${quoted}\n${complaint}` };
}

/**
 * The proof that a container of this pod can never start: its last two exits were the same refusal,
 * and it has not been started since. Null without one, and for a pod that an operator may repair.
 */
export function neverStarts(
  events: readonly RunEvent[],
  pod: PodState,
): (RefusedStartEvent & { readonly atUs: number }) | null {
  if (pod.terminating || isOperatorOwned(pod.owner)) return null;
  const down = pod.containers.filter(({ state, restarts }) => state !== 'running' && restarts > 0);
  if (down.length === 0) return null;
  const proof = events.findLast(
    (event) =>
      event.kind === 'refused-start' &&
      event.uid === pod.uid &&
      down.some(({ name, restarts }) => name === event.container && restarts === event.restarts),
  );
  return proof?.kind === 'refused-start' ? proof : null;
}

export function neverStartsText({
  pod,
  container,
  reason,
}: Pick<RefusedStartEvent, 'pod' | 'container' | 'reason'>): string {
  return `${pod}: ${container} can never start: it ${reason}`;
}
