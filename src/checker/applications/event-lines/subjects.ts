import type { LineEvent } from '../../../model/application/event-lines/protocol.ts';
import type { Subject } from '../../../model/verdict/subject.ts';
import type { LineIndex } from './line-index.ts';

/** A workload that prints event lines is one subject, whatever its roles. */
export function workerSubjects(names: Iterable<string | undefined>): readonly Subject[] {
  return [...new Set(names)].flatMap((name) => (name ? [{ kind: 'worker' as const, name }] : []));
}

/** The workloads that printed this event later than a moment. */
export function printersOf(
  index: LineIndex,
  event: LineEvent,
  afterUs = -Infinity,
): readonly string[] {
  return index.workloads.filter(
    (_, workload) => (index.linesOf(workload, event).atUs.at(-1) ?? -Infinity) > afterUs,
  );
}
