/**
 * A job in a process of its own. A run sends its load from its event loop, so two runs in one process
 * would stall each other whenever one of them judges or writes its report.
 */
import { spawn } from 'node:child_process';
import { InfrastructureError } from '../../model/errors.ts';
import { pipedInputs } from '../../platform/input-text.ts';
import type { UndoLog } from '../../provider/provider.ts';
import type { Progress } from '../../run/watch/progress.ts';
import type { Job, JobOptions, Watchers } from './job.ts';
import { jobCommand } from './job-command.ts';
import {
  type FromJob,
  type JournalCall,
  type ProgressMessage,
  receivedError,
  type SentResult,
  sentError,
  type ToJob,
} from './messages.ts';

/** Longer than a run may take to heal and to delete its cluster. */
const stopTimeoutMs = 10 * 60_000;
const keptErrorChars = 1000;

/** @param command the arguments of Node */
export function openJobProcess(
  { undo, ...options }: JobOptions,
  command: readonly string[] = jobCommand(),
): Job {
  const child = spawn(process.execPath, ['--no-warnings', ...command], {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    serialization: 'advanced',
    // In a session of its own, so that Ctrl-C reaches only the command, which tells its jobs.
    detached: true,
    windowsHide: true,
  });
  // A message to a process that has ended is lost, and its exit says why.
  const send = (message: ToJob): void => void child.send(message, () => {});
  /** Why Node could not load the job. What it prints later may quote a secret, so that is dropped. */
  let loadError: string | null = '';
  let isStopping = false;
  let death: Error | null = null;
  let watchers: Watchers | null = null;
  let request: PromiseWithResolvers<SentResult | null> | null = null;
  const waits = new Map<number, Disposable | undefined>();
  const ended = Promise.withResolvers<void>();

  const die = (how: string): void => {
    const said = loadError?.trim() ? `: ${loadError.trim()}` : '';
    death ??= new InfrastructureError(`the process of a job ended (${how})${said}`);
    request?.reject(death);
    ended.resolve();
  };
  child.once('error', (error) => die(error.message));
  child.once('close', (code, signal) => die(signal ?? `exit code ${code}`));
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    if (loadError !== null) loadError = (loadError + text).slice(-keptErrorChars);
  });
  child.on('message', (message: FromJob) => {
    loadError = null;
    switch (message.kind) {
      case 'record':
      case 'done':
        return void journal(undo, message).then(
          (id) => send({ kind: 'journalled', call: message.call, id }),
          (error: unknown) =>
            send({ kind: 'journalled', call: message.call, error: sentError(error) }),
        );
      case 'first-fault':
        return watchers?.onFirstFault?.(message.installed);
      case 'stopping':
        isStopping = true;
        return;
      case 'result':
        return request?.resolve(message.result);
      case 'closed':
        return request?.resolve(null);
      case 'threw':
        return request?.reject(receivedError(message.error));
      default:
        return watchers ? show(watchers.progress, message, waits) : undefined;
    }
  });
  send({ kind: 'open', options });

  const ask = (message: ToJob): Promise<SentResult | null> => {
    if (death) return Promise.reject(death);
    request = Promise.withResolvers();
    send(message);
    return request.promise;
  };
  const killLater = (): NodeJS.Timeout => setTimeout(() => child.kill('SIGKILL'), stopTimeoutMs);
  return {
    async run(order, given) {
      const { signal } = given;
      const piped = await pipedInputs();
      signal.throwIfAborted();
      let killer: NodeJS.Timeout | undefined;
      const abort = (): void => {
        send({ kind: 'abort', reason: sentError(signal.reason) });
        killer = killLater();
      };
      signal.addEventListener('abort', abort);
      watchers = given;
      try {
        const { failure, ...result } = (await ask({ kind: 'run', order, piped })) as SentResult;
        return { ...result, failure: failure && receivedError(failure) };
      } finally {
        signal.removeEventListener('abort', abort);
        clearTimeout(killer);
        watchers = null;
        for (const wait of waits.values()) wait?.[Symbol.dispose]();
        waits.clear();
      }
    },
    isUsable: () => death === null && !isStopping,
    async close() {
      // What a dead job has left is in the journal, which the command looks at next.
      if (death) return;
      const killer = killLater();
      try {
        await ask({ kind: 'close' });
      } finally {
        await ended.promise;
        clearTimeout(killer);
      }
    },
  };
}

async function journal(undo: UndoLog, call: JournalCall): Promise<string> {
  if (call.kind === 'record') return undo.record(call.undo);
  await undo.done(call.id);
  return call.id;
}

function show(
  progress: Progress,
  message: ProgressMessage,
  waits: Map<number, Disposable | undefined>,
): void {
  if (message.kind === 'begin') progress.begin?.();
  else if (message.kind === 'phase') progress.phase(...message.args);
  else if (message.kind === 'say') progress.say(...message.args);
  else if (message.kind === 'waiting') waits.set(message.wait, progress.waiting?.(message.awaited));
  else if (message.kind === 'waited') {
    waits.get(message.wait)?.[Symbol.dispose]();
    waits.delete(message.wait);
  } else progress[message.kind]?.(message.text);
}
