import {
  type ChaosErrorOptions,
  InfrastructureError,
  type UsageError,
} from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { firstWords } from '../../model/text/text-ends.ts';
import { objectError } from '../manifest-source.ts';
import { fieldPath } from './field-path.ts';

/** The API server answered with an error. `status` is the HTTP code. */
export class KubeApiError extends InfrastructureError {
  override readonly name: string = 'KubeApiError';
  readonly status: number;
  /**
   * The reason in the Status object for programs (`NotFound`, `Invalid`…); `''` when there is none.
   */
  readonly reason: string;
  /** The message of the Status object, without what we were trying to do. */
  readonly detail: string;
  /** The wait that the answer's `Retry-After` asks for. */
  readonly retryAfterMs: number = 0;
  constructor(
    what: string,
    status: number,
    reason: string,
    detail: string,
    options?: ChaosErrorOptions,
  ) {
    super(`${what}: ${detail} (${[`HTTP ${status}`, reason].filter(Boolean).join(' ')})`, options);
    this.status = status;
    this.reason = reason;
    this.detail = detail;
  }
}

/** Reads an error response, whose body is a `Status` object in JSON or a proxy's plain text. */
export function apiError(what: string, status: number, body: string): KubeApiError {
  const parsed = parseStatus(body);
  const detail = firstWords((parsed?.message ?? body).replace(/\s+/g, ' ').trim(), 1000);
  return new KubeApiError(what, status, parsed?.reason ?? '', detail || '(no message)');
}

/** There was no answer: refused, reset, timeout or TLS error. */
export class KubeNetworkError extends InfrastructureError {
  override readonly name: string = 'KubeNetworkError';
  constructor(what: string, server: string, cause: unknown) {
    super(
      `${what}: no answer from the API server ${server}: ${networkReason(cause)}; is the cluster running and reachable from here?`,
      { cause },
    );
  }
}

/** The kubeconfig's user gave no credentials, so nothing was sent. */
export class KubeCredentialError extends InfrastructureError {
  override readonly name: string = 'KubeCredentialError';
  /** Whether another attempt may work: a plugin asks its own servers. */
  readonly transient: boolean;
  constructor(message: string, transient: boolean) {
    super(message);
    this.transient = transient;
  }
}

export function isNotFound(error: unknown): boolean {
  return error instanceof KubeApiError && error.status === 404;
}

export function isForbidden(error: unknown): boolean {
  return error instanceof KubeApiError && error.status === 403;
}

export function isGone(error: unknown, name: string): boolean {
  // For a missing namespace the server also says NotFound, but names another object.
  return isNotFound(error) && (error as KubeApiError).detail.includes(`"${name}"`);
}

/** Whether a pod was refused because its ServiceAccount does not exist yet. */
export function lacksAccount(error: unknown, name: string): boolean {
  return (
    error instanceof KubeApiError &&
    error.status === 403 &&
    error.detail.includes(`serviceaccount "${name}" not found`)
  );
}

/**
 * A 409, or a JSON patch whose `test` failed: that is a 422 with exactly this sentence (apiserver,
 * endpoints/handlers/patch.go, answers ErrTestFailed with NewGenericServerResponse; seen on 1.34),
 * or the library's own words (500 before Kubernetes 1.29).
 */
export function isConflict(error: unknown): boolean {
  if (!(error instanceof KubeApiError)) return false;
  const { status, reason, detail } = error;
  if (status === 409 || /testing (path|value)|test failed/i.test(detail)) return true;
  return (
    status === 422 &&
    reason === 'Invalid' &&
    detail === 'the server rejected our request due to an error in our request'
  );
}

/** Whether the error may be temporary: no answer, throttling, or an API server that is starting. */
export function isTransient(error: unknown): boolean {
  if (error instanceof KubeNetworkError) return true;
  if (error instanceof KubeCredentialError) return error.transient;
  if (!(error instanceof KubeApiError) || typedPatch.test(error.detail)) return false;
  return [429, 500, 502, 503, 504].includes(error.status);
}

/**
 * Turns a refusal that blames the object itself into a UsageError (exit 64); null when the cluster
 * is to blame (quota, admission, webhook, permissions).
 * Forms seen on 1.34: 422 `Invalid` with one cause for each field; for server-side apply, a
 * misspelt field or wrong type is 500 `failed to create typed patch object (…): .spec.replica:
 * field not declared in schema`; strict decoding elsewhere is 400 `strict decoding error: unknown
 * field "…"`.
 */
export function objectRefusal(error: unknown, object: KubeObject): UsageError | null {
  if (!(error instanceof KubeApiError)) return null;
  if (/admission webhook/i.test(error.detail)) return null;
  const [, typed] = typedPatch.exec(error.detail) ?? [];
  if (typed !== undefined) {
    const unknown = typed.endsWith('field not declared in schema');
    return blame(object, typed.replace(/^\./, ''), unknown ? 'key' : 'value');
  }
  if (strictDecoding.test(error.detail)) return objectError(object, [], error.detail);
  if (error.status === 422 && (error.reason === 'Invalid' || error.reason === '')) {
    return blame(object, error.detail.replace(/^\S+ "[^"]*" is invalid: \[?/, ''), 'value');
  }
  return null;
}

/**
 * Points at the first field in `complaint`, which has the form `FIELD: what is wrong, FIELD: …`.
 */
function blame(object: KubeObject, complaint: string, at: 'value' | 'key'): UsageError {
  const [, field = ''] = /^([\w.$-]+(?:\[[^\]]*\][\w.$-]*)*): /.exec(complaint) ?? [];
  return objectError(object, fieldPath(object, field), complaint, at);
}

const strictDecoding = /strict decoding error|cannot be handled as a|unable to decode|json: cannot/;
const typedPatch = /failed to create typed (?:patch )?object \([^)]*\): (.*)$/;

function parseStatus(body: string): { message?: string; reason?: string } | null {
  try {
    const value: unknown = JSON.parse(body);
    if (typeof value !== 'object' || value === null) return null;
    const { message, reason } = value as { message?: unknown; reason?: unknown };
    return {
      ...(typeof message === 'string' ? { message } : {}),
      ...(typeof reason === 'string' ? { reason } : {}),
    };
  } catch {
    return null; // not JSON: a proxy's page or `404 page not found`
  }
}

function networkReason(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  if (cause.name === 'TimeoutError') return 'timed out';
  const inner = cause instanceof AggregateError ? cause.errors[0] : cause.cause;
  if (cause.message === '' || cause.message === 'fetch failed') {
    return inner === undefined ? cause.name : networkReason(inner);
  }
  return cause.message;
}
