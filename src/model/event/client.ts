import type { ClientMode } from '../client/library.ts';

/**
 * The evidence of the client libraries. The run's own events.ndjson has one `client-library` event for
 * each. Everything else is in the client's folder (`clientFiles`): its history, and its own events
 * on the run's clock (`initial`, `counter-read`, `ledger`, `generator`, `client-error`, `client-alive`,
 * `note`).
 */
export type ClientLibraryEvents =
  ClientLibraryEvent | ClientErrorEvent | ClientAliveEvent | ClientRestartedEvent;

/** A client that takes part in the run; recorded before its pod is deployed. */
export interface ClientLibraryEvent {
  readonly kind: 'client-library';
  /** Unique in the run, and the name of its folder: `ioredis`, `ioredis-tuned`. */
  readonly id: string;
  /** The library, as in the catalogue. */
  readonly name: string;
  /** The version that really ran. */
  readonly version: string;
  /** How it finds the master; left out, as is usual for the topology. */
  readonly mode?: ClientMode;
  /** Where its options come from. */
  readonly preset: 'defaults' | 'tuned' | 'custom';
  /** By the library's own option names. */
  readonly options: Readonly<Record<string, unknown>>;
  /** True when the user did not ask for it, so that it decides nothing. */
  readonly informational: boolean;
  /** The requests a second that its load schedules. */
  readonly rate: number;
}

/** The library's own words for an error class of its history; the first of each class is enough. */
interface ClientErrorEvent {
  readonly kind: 'client-error';
  /** As in `Operation.error`. */
  readonly error: string;
  readonly message: string;
}

/** The client's process answered a health probe, which is sent after a request has timed out. */
interface ClientAliveEvent {
  readonly kind: 'client-alive';
}

/** The client had not recovered when its watch ended, so the run replaced its pod. */
interface ClientRestartedEvent {
  readonly kind: 'client-restarted';
}

/** The folder, below the report folder, with one folder for each client. */
export const clientsFolder = 'clients';

/** A client's files, below the report folder. */
export function clientFiles(id: string): { readonly history: string; readonly events: string } {
  return {
    history: `${clientsFolder}/${id}/history.ndjson`,
    events: `${clientsFolder}/${id}/events.ndjson`,
  };
}
