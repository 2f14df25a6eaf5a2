import { Pool } from 'undici';
import {
  type HttpTarget,
  type HttpTargetOptions,
  httpTarget,
  keepAliveMs,
  maxConnections,
} from './http-target.ts';

/**
 * Uses undici's lowest interface without a promise and a stream for each request, which takes less
 * CPU time than `pool.request`.
 */
export function openHttpTarget(options: HttpTargetOptions): HttpTarget {
  const pool = new Pool(options.origin, {
    connections: maxConnections,
    pipelining: 1,
    keepAliveTimeout: keepAliveMs,
    connect: { timeout: options.timeoutMs },
    headersTimeout: 0,
    bodyTimeout: 0,
  });
  return httpTarget(pool, options);
}
