/** The process of a job: makes the runs that its command orders, and journals through that command. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { InfrastructureError } from '../../model/errors.ts';
import { adoptPipedInputs } from '../../platform/input-text.ts';
import type { UndoLog } from '../../provider/provider.ts';
import type { Progress } from '../../run/watch/progress.ts';
import { type Job, openLocalJob, type RunLint } from './job.ts';
import {
  type FromJob,
  type JournalCall,
  type JournalReply,
  receivedError,
  sentError,
  type ToJob,
} from './messages.ts';

const journalTimeoutMs = 60_000;

function send(message: FromJob): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, resolve));
}

/**
 * Resolves when the process should end. It does so at once if the command is killed, as a run inside
 * the command would: the command's journal has every undo, and `clean` carries them out.
 * @param stop ends the present run, after which the command replaces this job
 */
export function serveJob(lint: RunLint, stop: AbortSignal): Promise<void> {
  const ended = Promise.withResolvers<void>();
  const journal = remoteJournal();
  let job: Job | null = null;
  let abort = new AbortController();
  const threw = (error: unknown): FromJob => ({ kind: 'threw', error: sentError(error) });

  async function run({ order, piped }: Extract<ToJob, { kind: 'run' }>): Promise<FromJob> {
    if (job === null) throw new Error('the job was not opened');
    adoptPipedInputs(piped);
    abort = new AbortController();
    const { failure, ...result } = await job.run(order, {
      progress: remoteProgress(),
      signal: AbortSignal.any([stop, abort.signal]),
      onFirstFault: (installed) => void send({ kind: 'first-fault', installed }),
    });
    const sent = failure === null ? null : sentError(failure);
    return { kind: 'result', result: { ...result, failure: sent } };
  }
  async function close(): Promise<FromJob> {
    await job?.close();
    return { kind: 'closed' };
  }

  stop.addEventListener('abort', () => void send({ kind: 'stopping' }));
  process.once('disconnect', ended.resolve);
  if (!process.connected) ended.resolve();
  const receive = (message: ToJob) => {
    if (message.kind === 'open') job = openLocalJob({ ...message.options, undo: journal }, lint);
    else if (message.kind === 'run') void run(message).catch(threw).then(send);
    else if (message.kind === 'abort') abort.abort(receivedError(message.reason));
    else if (message.kind === 'journalled') journal.receive(message);
    else void close().catch(threw).then(send).finally(ended.resolve);
  };
  // Messages arrive outside the scope in which the outlet learns secrets.
  process.on('message', AsyncLocalStorage.bind(receive));
  return ended.promise;
}

function remoteJournal(): UndoLog & { receive(reply: JournalReply): void } {
  const calls = new Map<number, PromiseWithResolvers<string>>();
  let count = 0;
  async function ask(message: JournalCall): Promise<string> {
    const call = ++count;
    const reply = Promise.withResolvers<string>();
    const giveUp = (): void =>
      reply.reject(new InfrastructureError('the command did not write to its journal in time'));
    const timer = setTimeout(giveUp, journalTimeoutMs);
    calls.set(call, reply);
    void send({ ...message, call });
    return reply.promise.finally(() => {
      clearTimeout(timer);
      calls.delete(call);
    });
  }
  return {
    record: (undo) => ask({ kind: 'record', undo }),
    // Repeating an undo does no harm, so one that stays in the journal is no failure.
    done: async (id) => void (await ask({ kind: 'done', id }).catch(() => {})),
    receive(reply) {
      if ('id' in reply) calls.get(reply.call)?.resolve(reply.id);
      else calls.get(reply.call)?.reject(receivedError(reply.error));
    },
  };
}

function remoteProgress(): Progress {
  let waits = 0;
  let shownStatus = '';
  return {
    begin: () => void send({ kind: 'begin' }),
    phase(...args) {
      shownStatus = '';
      void send({ kind: 'phase', args });
    },
    say: (...args) => void send({ kind: 'say', args }),
    status(text) {
      // Waits report at every poll, and mostly the same.
      if (text !== shownStatus) void send({ kind: 'status', text });
      shownStatus = text;
    },
    pulse: (text) => void send({ kind: 'pulse', text }),
    waiting({ what, timeoutMs }) {
      const wait = ++waits;
      void send({ kind: 'waiting', wait, awaited: { what, timeoutMs } });
      return { [Symbol.dispose]: () => void send({ kind: 'waited', wait }) };
    },
    end() {},
  };
}
