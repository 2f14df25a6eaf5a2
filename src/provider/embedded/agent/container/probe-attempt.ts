import { request } from 'node:http';
import { connect } from 'node:net';
import { firstWords } from '../../../../model/text/text-ends.ts';
import { afterSockets } from '../../../../platform/after-sockets.ts';
import { namedPort } from '../network/endpoints.ts';
import type { Pod, ProbeAction } from '../store/pod-objects.ts';

export interface AttemptOutcome {
  readonly ok: boolean;
  /** The reason of a failure, for an Unhealthy event. */
  readonly message: string;
  /** For a command that ran: how it ended, and all that it printed. */
  readonly exit?: { readonly code: number; readonly output: string };
}

export interface AttemptContext {
  readonly pod: Pod;
  readonly exec: (
    argv: readonly string[],
    timeoutMs: number,
    signal: AbortSignal,
  ) => Promise<{ exitCode: number; output: string; timedOut: boolean }>;
}

/** Runs one probe or lifecycle hook. Never throws; any error is a failed attempt. */
export async function attempt(
  context: AttemptContext,
  action: ProbeAction,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<AttemptOutcome> {
  try {
    if (action.exec) {
      const result = await context.exec(action.exec.command ?? [], timeoutMs, signal);
      if (result.timedOut) return { ok: false, message: `command timed out after ${timeoutMs} ms` };
      const exit = { code: result.exitCode, output: result.output.trim() };
      return { ok: exit.code === 0, message: firstWords(exit.output, 500), exit };
    }
    if (action.sleep) return await sleepFor(action.sleep.seconds * 1000, signal);
    if (action.httpGet) return await httpGet(context.pod, action.httpGet, timeoutMs, signal);
    if (action.tcpSocket) {
      const host = action.tcpSocket.host ?? context.pod.status.podIP ?? '';
      return await tcpConnect(host, portOf(context.pod, action.tcpSocket.port), timeoutMs, signal);
    }
    return { ok: true, message: '' };
  } catch (error) {
    return { ok: false, message: error instanceof Error ? error.message : String(error) };
  }
}

function portOf(pod: Pod, port: number | string): number {
  return typeof port === 'number' ? port : (namedPort(pod, port) ?? Number(port));
}

function sleepFor(ms: number, signal: AbortSignal): Promise<AttemptOutcome> {
  return new Promise((resolve) => {
    const done = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve({ ok: true, message: '' });
    };
    const timer = setTimeout(done, ms);
    signal.addEventListener('abort', done, { once: true });
  });
}

function httpGet(
  pod: Pod,
  get: NonNullable<ProbeAction['httpGet']>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<AttemptOutcome> {
  const headers: Record<string, string> = { 'user-agent': 'kube-probe/1.37', accept: '*/*' };
  for (const { name, value } of get.httpHeaders ?? []) headers[name.toLowerCase()] = value;
  return new Promise((resolve) => {
    const path = get.path ?? '/';
    const call = request(
      {
        host: get.host ?? pod.status.podIP ?? '',
        port: portOf(pod, get.port),
        path: path.startsWith('/') ? path : `/${path}`,
        headers,
        agent: false,
        signal,
      },
      (response) => {
        clearTimeout(timer);
        response.destroy();
        const code = response.statusCode ?? 0;
        const ok = code >= 200 && code < 400;
        resolve({ ok, message: `HTTP probe failed with statuscode: ${code}` });
      },
    );
    const timer = setTimeout(afterSockets, timeoutMs, () =>
      call.destroy(new Error(`no answer in ${timeoutMs} ms`)),
    );
    call.on('error', (error) => {
      clearTimeout(timer);
      resolve({ ok: false, message: `Get ${path}: ${error.message}` });
    });
    call.end();
  });
}

function tcpConnect(
  host: string,
  port: number,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<AttemptOutcome> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, signal });
    const end = (ok: boolean, message: string) => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ ok, message });
    };
    const timer = setTimeout(afterSockets, timeoutMs, () =>
      end(false, `dial tcp ${host}:${port}: timeout`),
    );
    socket.on('connect', () => end(true, ''));
    socket.on('error', (error) => end(false, `dial tcp ${host}:${port}: ${error.message}`));
  });
}
