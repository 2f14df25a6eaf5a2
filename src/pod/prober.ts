import { type IncomingMessage, request } from 'node:http';
import { isIP } from 'node:net';
import { answerText, isRedirect, type ProbeTry } from '../model/application/probes/events.ts';
import { timeoutHeader } from '../model/application/probes/probe.ts';
import { formatMs } from '../model/duration.ts';
import { describeError } from '../model/errors.ts';
import { afterSockets } from '../platform/after-sockets.ts';
import { type Environment, integer } from './environment.ts';
import { type HttpService, sendJson, sendText, serveHttp } from './http.ts';
import { sendUnauthorized, tokenCheck } from './token.ts';

export const proberPort = 8080;

/** The variable with the JSON of the request for the plan's probe number `index`. */
export function requestVariable(index: number | string): string {
  return `RKC_PROBE_${index}`;
}

export interface ProbeRequest {
  readonly host: string;
  readonly port: number;
  readonly path: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
  readonly expect: string | null;
  readonly status?: number | undefined;
  readonly timeoutMs: number;
}

/** The answer to `POST /try/INDEX`. */
export interface RequestResult extends Pick<ProbeTry, 'outcome' | 'status' | 'location'> {
  readonly reason?: string;
  /** The start of the response's body, not yet redacted. */
  readonly output?: string;
}

/** A longer body is not read to its end. */
const maxBodyBytes = 1024 * 1024;
const outputBytes = 32 * 1024;

/**
 * Sends the requests of URL probes from inside the cluster, one for each `POST /try/INDEX`. It knows
 * them from its environment, so the apps' token chooses no address. `POST /try/INDEX/IP/PORT` sends
 * the request to one pod, and needs a token that only the run and this pod have.
 */
export function startProber(env: Environment, host?: string): Promise<HttpService> {
  const hasToken = tokenCheck(env.RKC_TOKEN);
  const hasProberToken = tokenCheck(env.RKC_PROBER_TOKEN);
  return serveHttp(
    async (incoming, response) => {
      if (incoming.url === '/healthz') return sendText(response, 200, 'ok\n');
      const [, index, ip, port] =
        /^\/try\/(\d+)(?:\/([\da-f.:]+)\/(\d+))?$/.exec(incoming.url ?? '') ?? [];
      const isAllowed = hasProberToken(incoming) || (ip === undefined && hasToken(incoming));
      if (!isAllowed) return sendUnauthorized(response);
      const json = index === undefined ? undefined : env[requestVariable(index)];
      if (incoming.method !== 'POST' || !json) return sendText(response, 404, 'no such probe\n');
      const endpoint = ip !== undefined && { host: ip, port: Number(port) };
      const planned = JSON.parse(json) as ProbeRequest;
      const askedMs = hasProberToken(incoming) ? Number(incoming.headers[timeoutHeader]) : 0;
      const timeoutMs = Math.max(askedMs || 0, planned.timeoutMs);
      sendJson(response, await sendRequest({ ...planned, ...endpoint, timeoutMs }));
    },
    integer(env, 'PORT', proberPort, { low: 0, high: 65_535 }),
    host,
  );
}

/** Sends one request on a new connection, without following redirects. */
function sendRequest(probe: ProbeRequest): Promise<RequestResult> {
  const { host, port, path, method, body, timeoutMs } = probe;
  const length = body === null ? {} : { 'content-length': Buffer.byteLength(body) };
  const headers = { ...probe.headers, ...length };
  return new Promise((resolve) => {
    const outgoing = request({ host, port, path, method, headers, agent: false });
    let isResolved = isIP(host) !== 0;
    let awaited = 'no answer';
    const end = (result: RequestResult): void => {
      clearTimeout(timer);
      resolve(result);
      outgoing.destroy();
    };
    const timer = setTimeout(afterSockets, timeoutMs, () => {
      const within = `within ${formatMs(timeoutMs)}`;
      if (isResolved) end({ outcome: 'timeout', reason: `${awaited} ${within}` });
      else end({ outcome: 'untried', reason: `the cluster's DNS did not answer ${within}` });
    });
    outgoing.on('socket', (socket) =>
      socket.once('lookup', () => {
        isResolved = true;
      }),
    );
    outgoing.on('error', (error) => end(resultOfError(error)));
    outgoing.on('upgrade', (_, socket) => {
      socket.destroy();
      const isExpected = probe.status === undefined;
      end({ status: 101, outcome: isExpected ? 'ok' : 'failed', reason: 'status 101' });
    });
    outgoing.on('response', (response) => {
      awaited = `status ${response.statusCode}, but the body did not end`;
      readResponse(response, probe, end);
    });
    outgoing.end(body ?? undefined);
  });
}

/**
 * Errors that say nothing about the Service. ENOTFOUND does: a headless Service has no ready pod.
 */
const ourErrors: readonly unknown[] = ['EAI_AGAIN', 'EMFILE', 'ENFILE', 'EADDRNOTAVAIL', 'ENOMEM'];

function resultOfError(error: NodeJS.ErrnoException): RequestResult {
  const reason = error.message === '' ? (error.code ?? 'no connection') : describeError(error);
  return { outcome: ourErrors.includes(error.code) ? 'untried' : 'failed', reason };
}

/** A redirect's user part, path parameters, query and fragment may hold credentials. */
function shownLocation(location: string): string {
  const base = 'http://relative.invalid';
  if (!URL.canParse(location, base)) return 'an invalid URL';
  const { origin, protocol, host, pathname } = new URL(location, base);
  const shown = origin === base ? location : `${protocol}//${host}${pathname}`;
  return shown.replace(/[;?#].*/s, '') || 'the same path';
}

function readResponse(
  response: IncomingMessage,
  { expect, status: expectedStatus }: ProbeRequest,
  end: (result: RequestResult) => void,
): void {
  const status = response.statusCode ?? 0;
  const location = isRedirect({ status }) ? response.headers.location : undefined;
  const answer = { status, ...(location !== undefined && { location: shownLocation(location) }) };
  const isExpected = expectedStatus === undefined ? status < 400 : status === expectedStatus;
  const chunks: Buffer[] = [];
  const wanted = Buffer.from(expect ?? '');
  let bytes = 0;
  /** The latest bytes, because the text may be split between chunks. */
  let recent = Buffer.alloc(0);
  const fail = (reason: string): void => {
    const output = Buffer.concat(chunks).subarray(0, outputBytes).toString();
    // A redirect's body often repeats its whole target.
    end({ ...answer, outcome: 'failed', reason, ...(!isRedirect(answer) && { output }) });
  };
  const judge = (): void => {
    const instead = expectedStatus === undefined ? '' : ` instead of ${expectedStatus}`;
    if (!isExpected) fail(`${answerText(answer)}${instead}`);
    else if (expect !== null) fail(`${answerText(answer)} without the expected text`);
    else end({ ...answer, outcome: 'ok' });
  };
  response.on('data', (chunk: Buffer) => {
    if (bytes < outputBytes) chunks.push(chunk);
    bytes += chunk.length;
    recent = Buffer.concat([recent.subarray(Math.max(0, recent.length - wanted.length)), chunk]);
    if (isExpected && expect !== null && recent.includes(wanted)) end({ ...answer, outcome: 'ok' });
    else if (bytes >= maxBodyBytes) judge();
  });
  response.on('end', judge);
  response.on('error', () => fail(`status ${status}, but the connection closed within the body`));
}
