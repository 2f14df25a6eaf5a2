import { type Operation, type Outcome, serviceUnavailable } from '../model/operation.ts';

/** How one request ended: the part of an Operation that the answer determines. */
export type HttpAnswer = Pick<Operation, 'outcome' | 'value' | 'error' | 'node'>;

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/**
 * Our own app reports the outcome itself. For another app, a page with the number is an
 * acknowledgement, and any other 2xx answer has an unknown outcome. A 4xx refused the request; a
 * 5xx without a class may have come after the write.
 */
export function classifyAnswer(
  { status, headers }: HttpResponse,
  value: number | null,
): HttpAnswer {
  const reported = one(headers['x-outcome']);
  const node = one(headers['x-node']);
  const outcome: Outcome =
    reported === 'ok' || reported === 'rejected' || reported === 'indeterminate'
      ? reported
      : status >= 200 && status < 300
        ? 'ok'
        : status >= 400 && status < 500
          ? 'rejected'
          : 'indeterminate';
  if (outcome === 'ok') {
    return value === null
      ? { outcome: 'indeterminate', value: null, error: 'no-number', node }
      : { outcome, value, error: null, node };
  }
  const hasRetryAfter = status === 503 && headers['retry-after'] !== undefined;
  const error = one(headers['x-error']) ?? (hasRetryAfter ? serviceUnavailable : `http-${status}`);
  return { outcome, value: null, error, node };
}

/**
 * Errors that mean the connection was never made, so nothing was sent. After any other failure the
 * request may have arrived.
 */
const neverSent = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'EADDRNOTAVAIL',
  'UND_ERR_CONNECT_TIMEOUT',
  'connect-timeout',
]);

export function classifyFailure(error: unknown): HttpAnswer {
  const code = errorCode(error);
  return {
    outcome: neverSent.has(code) ? 'rejected' : 'indeterminate',
    value: null,
    error: code,
    node: null,
  };
}

function errorCode(error: unknown): string {
  if (error instanceof AggregateError && error.errors.length > 0) return errorCode(error.errors[0]);
  if (error instanceof Error) {
    const { code } = error as NodeJS.ErrnoException;
    return code ?? (error.cause === undefined ? error.name : errorCode(error.cause));
  }
  return String(error);
}

function one(header: string | string[] | undefined): string | null {
  return (Array.isArray(header) ? header[0] : header) ?? null;
}
