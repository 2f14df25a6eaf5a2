import { Agent, type ClientRequest, request } from 'node:http';
import {
  type Exchange,
  type HttpRequest,
  type HttpTarget,
  type HttpTargetOptions,
  httpTarget,
  keepAliveMs,
  maxConnections,
  RequestTimeout,
} from '../workload/http-target.ts';

/**
 * The load's target over node:http, because undici's pool alone exceeds the pod bundle's limit.
 * @param via where to connect. `Host` still names the origin, because an app may refuse any other
 * name than the one under which the run found its page.
 */
export function openNodeTarget(options: HttpTargetOptions, via = options.origin): HttpTarget {
  const { hostname, port } = new URL(via);
  const named = new URL(options.origin).host;
  const host = hostname.replace(/^\[|\]$/g, '');
  const agent = new Agent({
    keepAlive: true,
    timeout: keepAliveMs,
    maxSockets: maxConnections,
    maxFreeSockets: maxConnections,
  });
  // The agent's own queue would open a connection even for a request whose time is up.
  const waiting: (readonly [HttpRequest, Exchange])[] = [];
  let active = 0;

  const sendWaiting = () => {
    while (active < maxConnections) {
      const [next, exchange] = waiting.shift() ?? [];
      if (!next || !exchange) return;
      try {
        if (exchange.isLate) throw new RequestTimeout('connect-timeout');
        const { method, path } = next;
        const headers = { host: named, ...next.headers };
        const outgoing = request({ host, port, agent, method, path, headers });
        active++;
        outgoing.once('close', () => {
          active--;
          sendWaiting();
        });
        sendWhenConnected(outgoing, exchange, options.timeoutMs);
      } catch (error) {
        exchange.onResponseError(null, error as Error);
      }
    }
  };
  return httpTarget(
    {
      dispatch(next, exchange) {
        waiting.push([next, exchange]);
        sendWaiting();
      },
      async destroy() {
        waiting.length = 0;
        agent.destroy();
      },
    },
    options,
  );
}

/** Nothing is written before the connection is made, so a request without one was never sent. */
function sendWhenConnected(outgoing: ClientRequest, exchange: Exchange, timeoutMs: number): void {
  const controller = { abort: (reason: Error) => void outgoing.destroy(reason) };
  const fail = (error: Error) => exchange.onResponseError(controller, error);
  const send = () => {
    try {
      exchange.onRequestStart(controller);
      outgoing.end();
    } catch (error) {
      controller.abort(error as Error);
    }
  };
  outgoing.on('error', fail);
  outgoing.once('socket', (socket) => {
    if (!socket.connecting) return send();
    const giveUp = () => controller.abort(new RequestTimeout('connect-timeout'));
    const timer = setTimeout(giveUp, timeoutMs);
    outgoing.once('close', () => clearTimeout(timer));
    socket.once('connect', () => {
      clearTimeout(timer);
      send();
    });
  });
  outgoing.once('response', (response) => {
    exchange.onResponseStart(controller, response.statusCode ?? 0, response.headers);
    response.on('data', (chunk: Buffer) => exchange.onResponseData(controller, chunk));
    response.once('end', () => exchange.onResponseEnd());
    response.on('error', fail);
  });
}
