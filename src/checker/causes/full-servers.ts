import { ofKind, type RunIndex } from '../run-index.ts';
import type { Cause } from './circumstances.ts';

/** How a server refuses a connection beyond `maxclients` (networking.c, acceptCommonHandler). */
const refusal = /max number of clients/;

/** Whether a server had no room for another client when its keys were read at the end. */
export function hadNoRoom({ events }: Pick<RunIndex, 'events'>): boolean {
  return [...ofKind(events, 'canary'), ...ofKind(events, 'counter-read')].some(({ error }) =>
    refusal.test(error ?? ''),
  );
}

/** Servers that are full turn everybody away who connects anew: clients, and their own replicas. */
export const full: Cause = (_, { crowded }) =>
  crowded
    ? 'The servers are full: they refuse every new connection, their replicas’ too (max number of clients reached). Somebody opens connections and never closes them, as an app with a new client for each request does, or maxclients is too low'
    : null;
