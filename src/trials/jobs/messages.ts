/** What a command and the process of one of its jobs tell each other. Plans may hold secrets, so none is an argument. */
import {
  ImageGoneError,
  InfrastructureError,
  InterruptedError,
  type Position,
  UnfitTargetError,
  UnsuitableFaultError,
  UsageError,
  type UsageErrorKind,
} from '../../model/errors.ts';
import type { PipedInputs } from '../../platform/input-text.ts';
import { shownError } from '../../platform/outlet.ts';
import type { Undo } from '../../provider/provider.ts';
import type { Installed } from '../../run/run-options.ts';
import type { Awaited, Progress } from '../../run/watch/progress.ts';
import type { JobOptions, JobResult, Order } from './job.ts';

export type ToJob =
  | { readonly kind: 'open'; readonly options: Omit<JobOptions, 'undo'> }
  | { readonly kind: 'run'; readonly order: Order; readonly piped: PipedInputs }
  | { readonly kind: 'abort'; readonly reason: SentError }
  | { readonly kind: 'close' }
  | JournalReply;

/** The answer to `record` and `done`, once the line is on disk. */
export type JournalReply = { readonly kind: 'journalled'; readonly call: number } & (
  | { readonly id: string }
  | { readonly error: SentError }
);

export type JournalCall =
  { readonly kind: 'record'; readonly undo: Undo } | { readonly kind: 'done'; readonly id: string };

export type FromJob =
  | (JournalCall & { readonly call: number })
  | ProgressMessage
  | { readonly kind: 'first-fault'; readonly installed: Installed }
  | { readonly kind: 'stopping' }
  | { readonly kind: 'result'; readonly result: SentResult }
  | { readonly kind: 'closed' }
  | { readonly kind: 'threw'; readonly error: SentError };

export type ProgressMessage =
  | { readonly kind: 'begin' }
  | { readonly kind: 'phase'; readonly args: Parameters<Progress['phase']> }
  | { readonly kind: 'say'; readonly args: Parameters<Progress['say']> }
  | { readonly kind: 'status' | 'pulse'; readonly text: string }
  | { readonly kind: 'waiting'; readonly wait: number; readonly awaited: Awaited }
  | { readonly kind: 'waited'; readonly wait: number };

export interface SentResult extends Omit<JobResult, 'failure'> {
  readonly failure: SentError | null;
}

/** The errors that a command tells apart, each before its base class. */
const errorClasses = {
  UnsuitableFaultError,
  UsageError,
  UnfitTargetError,
  InterruptedError,
  InfrastructureError,
};
type ErrorClass = keyof typeof errorClasses;

/** Structured cloning would drop an error's class. */
export interface SentError {
  readonly class: ErrorClass;
  /** Without the secrets that its own process has read, which no other may know. */
  readonly message: string;
  /** The image that cannot be pulled. */
  readonly image?: string;
  readonly usage?: { readonly position?: Position; readonly kind?: UsageErrorKind };
}

export function sentError(error: unknown): SentError {
  const names = Object.keys(errorClasses) as ErrorClass[];
  const name = names.find((one) => error instanceof errorClasses[one]) ?? 'InfrastructureError';
  const message = shownError(error);
  if (error instanceof ImageGoneError) return { class: name, message, image: error.image };
  if (!(error instanceof UsageError)) return { class: name, message };
  const { position, kind } = error;
  // The new error puts its position in front again.
  const place = position ? `${position.file}:${position.line}:${position.column}: ` : '';
  return {
    class: name,
    message: message.startsWith(place) ? message.slice(place.length) : message,
    usage: { ...(position && { position }), ...(kind && { kind }) },
  };
}

export function receivedError({ class: name, message, usage, image }: SentError): Error {
  if (image !== undefined) return new ImageGoneError(image, message);
  return name === 'UsageError' || name === 'UnsuitableFaultError'
    ? new errorClasses[name](message, usage)
    : new errorClasses[name](message);
}
