import { parentPort, Worker } from 'node:worker_threads';
import { waitFor } from './wait.ts';

/** A worker thread that collects facts and answers questions about them, in the order of sending. */
export interface AnsweringThread<Fact, Question> extends Disposable {
  tell(fact: Fact): void;
  /**
   * @throws when the thread has ended or misses the deadline, and then at every later call; the
   * signal's reason when aborted
   */
  ask(question: Question, signal: AbortSignal): Promise<unknown>;
}

type Message<Fact, Question> = { fact: Fact } | { id: number; question: Question };

export function startAnsweringThread<Fact, Question>(
  entry: string,
  timeoutMs: number,
): AnsweringThread<Fact, Question> {
  const answers = new Map<number, unknown>();
  let asked = 0;
  let worker: Worker | null = null;
  let failure: unknown = null;
  const end = (reason: unknown): void => {
    failure ??= reason;
    void worker?.terminate();
    worker = null;
  };
  const send = (message: Message<Fact, Question>): void => {
    try {
      worker?.postMessage(message);
    } catch (error) {
      end(error); // without this fact, its answers would be wrong
    }
  };
  try {
    // The process's own options and preloads may be anybody's, as under the API.
    worker = new Worker(entry, { execArgv: [], env: {} });
    worker.on('message', ({ id, answer }) => answers.set(id, answer));
    worker.on('error', end);
    worker.on('exit', (code) => end(new Error(`the thread exited with code ${code}`)));
    worker.unref();
  } catch (error) {
    end(error); // as under Node's permission model
  }
  return {
    tell: (fact) => send({ fact }),
    async ask(question, signal) {
      const id = ++asked;
      send({ id, question });
      try {
        return await waitFor({ what: "a thread's answer", timeoutMs, everyMs: 10, signal }, () => {
          if (answers.has(id)) return { done: true, value: answers.get(id) };
          if (worker === null) throw failure;
          return { done: false, seen: 'none' };
        });
      } catch (error) {
        if (!signal.aborted) end(error);
        throw error;
      } finally {
        answers.delete(id);
      }
    },
    [Symbol.dispose]: () => end(new Error('the thread was closed')),
  };
}

/** In the thread. If `answer` throws, the thread ends. */
export function serveAnswers<Fact, Question>(
  answer: (facts: readonly Fact[], question: Question) => unknown,
): void {
  const facts: Fact[] = [];
  parentPort?.on('message', (message: Message<Fact, Question>) => {
    if ('fact' in message) facts.push(message.fact);
    else parentPort?.postMessage({ id: message.id, answer: answer(facts, message.question) });
  });
}
