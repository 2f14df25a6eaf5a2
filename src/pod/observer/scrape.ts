import { get } from 'node:http';
import { describeError } from '../../model/errors.ts';
import type { Address } from '../../redis/address.ts';
import { noRedisUp, refusedInputMark, type ScrapeReply } from './observer-protocol.ts';

/**
 * An exporter of a whole database fleet may send much, but anything longer than this is not about
 * Redis.
 */
const mostBytes = 8 * 1024 * 1024;

/**
 * Asks an exporter for its metrics, as Prometheus does, and reads what it says about its Redis
 * server. Never rejects.
 */
export function scrape({ host, port }: Address, timeoutMs: number): Promise<ScrapeReply> {
  return new Promise((resolve) => {
    const end = (reply: ScrapeReply) => {
      clearTimeout(timer);
      request.destroy();
      resolve(reply);
    };
    const failed = (error: string) => end({ up: null, role: null, error });
    const request = get({ host, port, path: '/metrics', agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => {
        text += part;
        if (text.length > mostBytes) failed(`over ${mostBytes} bytes`);
      });
      response.on('end', () => {
        if (response.statusCode !== 200) return failed(`HTTP ${response.statusCode}`);
        end(readMetrics(text));
      });
      response.on('error', (error) => failed(describeError(error)));
    });
    const timer = setTimeout(() => failed('timeout'), timeoutMs);
    request.on('error', (error: NodeJS.ErrnoException) =>
      failed(error.code ?? describeError(error)),
    );
  });
}

/**
 * Reads redis_exporter's metrics from Prometheus's text format: `redis_up`, and the label `role` of
 * `redis_instance_info`. Null when they are missing.
 */
export function readMetrics(text: string): ScrapeReply {
  const up = /^redis_up(?:\{[^}\n]*\})?[ \t]+(\S+)/m.exec(text)?.[1];
  const role = /^redis_instance_info\{(?:[^}\n]*,)?role="([^"\n]*)"/m.exec(text)?.[1];
  const refusal = new RegExp(`^# ${refusedInputMark}(.{1,100})`).exec(text)?.[1];
  return {
    ...(refusal && { refusal }),
    up: up === undefined ? null : Number(up) === 1,
    role: role || null,
    error: up === undefined ? noRedisUp : null,
  };
}
