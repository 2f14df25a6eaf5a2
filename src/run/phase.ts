import type { PhaseName } from '../model/event/lifecycle.ts';
import type { RunContext } from './context.ts';

/** Runs one step of the story and records its beginning and its end, even when it fails. */
export async function phase<T>(
  context: Pick<RunContext, 'recorder' | 'progress'>,
  name: PhaseName,
  step: () => Promise<T>,
  faultId?: string,
): Promise<T> {
  const of = faultId === undefined ? {} : { faultId };
  context.progress.phase(name);
  context.recorder.record({ kind: 'phase', name, edge: 'begin', ...of });
  try {
    return await step();
  } finally {
    context.recorder.record({ kind: 'phase', name, edge: 'end', ...of });
  }
}
