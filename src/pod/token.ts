import { hash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { sendText } from './http.ts';

/** The header with which a run identifies itself to its observer and its hit-counter. */
export function tokenHeader(token: string): { readonly authorization: string } {
  return { authorization: `Bearer ${token}` };
}

/** A test for whether a request carries the run's token. Without a token no request passes. */
export function tokenCheck(token: string | undefined): (request: IncomingMessage) => boolean {
  if (!token) return () => false;
  // Digests have one length, which a comparison in constant time needs.
  const digest = (text: string) => hash('sha256', text, 'buffer');
  const expected = digest(tokenHeader(token).authorization);
  return ({ headers }) => timingSafeEqual(digest(headers.authorization ?? ''), expected);
}

export function sendUnauthorized(response: ServerResponse): void {
  sendText(response, 401, "this needs the run's token\n", { 'www-authenticate': 'Bearer' });
}
