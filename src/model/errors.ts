import { formatMs } from './duration.ts';

/** A Kubernetes object that an error is about. */
export interface ErrorSubject {
  readonly kind: string;
  readonly name: string;
}

export function podSubjects(...pods: readonly { readonly name: string }[]): ErrorSubject[] {
  return pods.map(({ name }) => ({ kind: 'Pod', name }));
}

export interface ChaosErrorOptions extends ErrorOptions {
  readonly subjects?: readonly ErrorSubject[];
}

/**
 * The base class of this tool's errors. A message says what was tried, on what, what was expected,
 * what happened, and the next step. The original error is the `cause`.
 */
export class ChaosError extends Error {
  override readonly name: string = 'ChaosError';
  /** The objects that did not start or were refused; empty for other errors. */
  readonly subjects: readonly ErrorSubject[];
  constructor(message?: string, options: ChaosErrorOptions = {}) {
    super(message, options);
    this.subjects = options.subjects ?? [];
  }
}

/** A place in a user's file; line and column count from 1. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The usage errors that a caller tells apart. Messages are for people, so no code reads them. */
export type UsageErrorKind =
  /** A YAML document is no Kubernetes object at all, as opposed to an invalid one. */
  | 'not-a-manifest'
  /** A YAML text is too large or too deep. The message quotes none of it. */
  | 'over-limit'
  /** A YAML text has artefacts of copying from a web page. The message does not quote the text. */
  | 'pasted'
  /** Helm refused to render, install or upgrade a release. */
  | 'refused-by-helm'
  /** The source declares no server, but a Redis resource with its operator. */
  | 'brings-operator'
  /** The node labels that the pods require exclude each other on so few nodes. */
  | 'too-few-nodes'
  /** The report folder cannot be used, which says nothing of the set-up. */
  | 'report-folder'
  /** Every server is scaled to zero. */
  | 'no-server-pods'
  /** The objects are in more than one namespace. */
  | 'several-namespaces'
  /** There are several Redis set-ups, and none is selected. */
  | 'several-setups';

/** A wrong flag, plan or manifest: exit 64, and nothing was touched. */
export class UsageError extends ChaosError {
  override readonly name: string = 'UsageError';
  readonly position: Position | null;
  readonly kind: UsageErrorKind | null;
  /** The message without the position. */
  readonly problem: string;
  constructor(
    message: string,
    options: { position?: Position; cause?: unknown; kind?: UsageErrorKind } = {},
  ) {
    const at = options.position;
    super(
      at ? `${at.file}:${at.line}:${at.column}: ${message}` : message,
      options.cause === undefined ? undefined : { cause: options.cause },
    );
    this.position = at ?? null;
    this.problem = message;
    this.kind = options.kind ?? null;
  }
}

/** We refuse to apply an object, because one of that name belongs to others. */
export class ForeignObjectError extends UsageError {}

/** The plan's fault does not suit the set-up's workloads. */
export class UnsuitableFaultError extends UsageError {}

/** The cluster, an image, the disk or the tool itself failed: exit 3, never 1. */
export class InfrastructureError extends ChaosError {
  override readonly name: string = 'InfrastructureError';
}

/** An image cannot be pulled, and a retry would not help. */
export class ImageGoneError extends InfrastructureError {
  readonly image: string;
  constructor(image: string, message: string, options?: ChaosErrorOptions) {
    super(message, options);
    this.image = image;
  }
}

/** The running set-up has no target for the fault, as when one node carries all of it. */
export class UnfitTargetError extends InfrastructureError {}

/**
 * One of our files could not be written because the disk is full or its folder is gone. It always
 * ends the run, which then heals, because the report would be incomplete from then on.
 */
export class WriteError extends InfrastructureError {
  override readonly name: string = 'WriteError';
  readonly path: string;
  constructor(path: string, cause: unknown) {
    const why = cause instanceof Error ? cause.message : String(cause);
    super(`cannot write ${path}: ${why}${remedyOf(cause)}`, { cause });
    this.path = path;
  }
}

function remedyOf(cause: unknown): string {
  const code = cause instanceof Error && 'code' in cause ? cause.code : null;
  if (code === 'ENOSPC') return '; free some space there, or choose another folder';
  return code === 'EDQUOT'
    ? '; the quota is used up: free some space, or choose another folder'
    : '';
}

/** A wait whose deadline passed; it says what was seen last. */
export class DeadlineError extends InfrastructureError {
  override readonly name: string = 'DeadlineError';
  readonly what: string;
  readonly waitedMs: number;
  readonly lastSeen: string;
  constructor(what: string, waitedMs: number, lastSeen: string, cause?: unknown) {
    super(
      `waited ${formatMs(waitedMs)} for ${what}; last seen: ${lastSeen}`,
      cause === undefined ? undefined : { cause },
    );
    this.what = what;
    this.waitedMs = waitedMs;
    this.lastSeen = lastSeen;
  }
}

/** The user (or CI) asked us to stop: exit 130 once healed. */
export class InterruptedError extends ChaosError {
  override readonly name: string = 'InterruptedError';
}

/** The message of an error with its causes in one line: `a: b: c`. Repeated texts appear once. */
export function describeError(error: unknown): string {
  const parts: string[] = [];
  let current: unknown = error;
  for (let depth = 0; current !== undefined && current !== null && depth < 8; depth++) {
    const text =
      current instanceof AggregateError && current.errors.length > 0
        ? current.errors.map(describeError).join('; ')
        : current instanceof Error
          ? current.message || current.name
          : String(current);
    if (!parts.some((part) => part.includes(text))) parts.push(text);
    current = current instanceof Error ? current.cause : undefined;
  }
  return parts.join(': ');
}
