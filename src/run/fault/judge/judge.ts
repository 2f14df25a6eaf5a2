/** Judges the evidence so far in a worker thread, so that neither watching nor the load pauses. */

import { join } from 'node:path';
import {
  answerOf,
  needsHistory,
  type Question,
  type Questions,
} from '../../../checker/questions.ts';
import { describeError } from '../../../model/errors.ts';
import type { RunEvent } from '../../../model/event.ts';
import { startAnsweringThread } from '../../../platform/answering-thread.ts';
import type { RunContext } from '../../context.ts';
import { topologyNow } from '../../setup/start/detect-topology.ts';

export interface JudgingContext
  extends Pick<RunContext, 'plan' | 'recorder' | 'history' | 'signal'> {
  readonly setup: Pick<RunContext['setup'], 'topology'>;
  readonly state: Pick<RunContext['state'], 'judge'>;
}

/** A starved host has needed 11 s for one answer. */
const answerTimeoutMs = 120_000;

function threadEntry(): string {
  return join(
    import.meta.dirname,
    import.meta.url.endsWith('.ts') ? 'thread-main.ts' : 'judge.cjs',
  );
}

/** Starts the thread, and sends it each event as it is recorded. */
export function startJudge(
  { recorder, state }: Pick<JudgingContext, 'recorder' | 'state'>,
  entry: string = threadEntry(),
): Disposable {
  const thread = startAnsweringThread<RunEvent, Question>(entry, answerTimeoutMs);
  for (const event of recorder.events) thread.tell(event);
  const unsubscribe = recorder.subscribe(thread.tell);
  state.judge = thread;
  return {
    [Symbol.dispose]() {
      delete state.judge;
      unsubscribe();
      thread[Symbol.dispose]();
    },
  };
}

type ArgumentsOf<Name extends keyof Questions> =
  Parameters<Questions[Name]> extends [unknown, ...infer Rest] ? Rest : never;

/** Without a working thread this one judges, so the answer is the same and only the run pauses. */
export async function askChecker<Name extends keyof Questions>(
  { plan, setup, recorder, history, state, signal }: JudgingContext,
  name: Name,
  ...args: ArgumentsOf<Name>
): Promise<ReturnType<Questions[Name]>> {
  type Answer = ReturnType<Questions[Name]>;
  const questionNow = (): Question => ({
    name,
    args,
    plan,
    topology: topologyNow(setup.topology, recorder.events),
    nowUs: recorder.nowUs(),
    columns: needsHistory.has(name) ? columnsOf(history) : null,
  });
  try {
    if (state.judge) return (await state.judge.ask(questionNow(), signal)) as Answer;
  } catch (error) {
    signal.throwIfAborted();
    delete state.judge;
    const text = `judging pauses the run from now on, because its thread failed: ${describeError(error)}`;
    recorder.record({ kind: 'note', text });
  }
  return answerOf(recorder.events, questionNow()) as Answer;
}

/** Typed arrays, which are much quicker to copy than an object for each request. */
function columnsOf(history: JudgingContext['history']): Question['columns'] {
  const { ids: _, ...columns } = history.soFar();
  return columns;
}
