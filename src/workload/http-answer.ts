import { type Operation, type Outcome, serviceUnavailable } from '../model/operation.ts';

/** How one request ended: the part of an Operation that the answer determines. */
export type HttpAnswer = Pick<Operation, 'outcome' | 'value' | 'error' | 'node'>;

/**
 * Our own app reports the outcome itself. For another app, a page with the number is an
 * acknowledgement, and any other 2xx answer has an unknown outcome. A 4xx refused the request; a
 * 5xx without a class may have come after the write.
 */
export function classifyAnswer(
  status: number,
  headers: Readonly<Record<string, string | string[] | undefined>>,
  body: string,
  pattern: RegExp,
): HttpAnswer {
  const said = one(headers['x-outcome']);
  const node = one(headers['x-node']);
  const value = numberOn(body, pattern);
  const outcome: Outcome =
    said === 'ok' || said === 'rejected' || said === 'indeterminate'
      ? said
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
  const isLater = status === 503 && headers['retry-after'] !== undefined;
  const error = one(headers['x-error']) ?? (isLater ? serviceUnavailable : `http-${status}`);
  return { outcome, value: null, error, node };
}

/** The number in the pattern's first group (or in the whole match); null when there is none. */
export function numberOn(body: string, pattern: RegExp): number | null {
  const match = pattern.exec(body);
  const digits = match ? wholeNumber(body, match).replaceAll(/[^\d]/g, '') : '';
  return digits !== '' && Number.isSafeInteger(Number(digits)) ? Number(digits) : null;
}

const groupsAfter = /^(?:[,.'’\u00a0\u2009\u202f]\d{3})+(?!\d|[.,]\d)/;
const groupsBefore =
  /(?<![\d.,'’])\d{1,3}(?:[,.'’\u00a0\u2009\u202f]\d{3})*[,.'’\u00a0\u2009\u202f]$/;
/** `999,999,999,999,` */
const mostGroups = 16;

/**
 * A pattern such as `(\d+) visits` was written when the number was small: in `1,234 visits` it
 * finds only 234, so the rest of the number is added. In JSON a comma separates two numbers, so
 * nothing is added there.
 */
function wholeNumber(body: string, match: RegExpExecArray): string {
  const found = match[1] ?? match[0];
  if (found.length > 3 || !/^\d+$/.test(found) || /^\s*[[{]/.test(body)) return found;
  const start = match.index + match[0].indexOf(found);
  const end = start + found.length;
  const after = groupsAfter.exec(body.slice(end, end + mostGroups))?.[0] ?? '';
  const before =
    found.length === 3
      ? (groupsBefore.exec(body.slice(Math.max(0, start - mostGroups), start))?.[0] ?? '')
      : '';
  return `${before}${found}${after}`;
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
