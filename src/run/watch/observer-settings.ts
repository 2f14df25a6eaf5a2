import type { Clock } from '../../platform/clock.ts';
import type { Undos } from '../../pod/observer/armed-undos.ts';
import type { ClientRequest, Probes, Target } from '../../pod/observer/observer-protocol.ts';
import { masterNameOf } from '../../redis/master-name.ts';
import { keySlot } from '../../redis/slot.ts';
import type { ObserverHttp } from './observer-http.ts';

/** The observer's configuration. Each call replaces the previous setting. */
export interface ObserverSettings {
  /** Commands that the observer runs by itself unless they are cancelled in time. */
  setUndos(undos: Undos['undos']): Promise<void>;
  /** Keys that the observer deletes when its pod is deleted. */
  setKeys(keys: readonly string[]): Promise<void>;
  /** Credentials that became known after its start, named like the variables in pod/logins.ts. */
  setLogin(variables: Readonly<Record<string, string>>): Promise<void>;
  setTargets(targets: readonly Target[]): Promise<void>;
  setProbes(keys: readonly string[]): Promise<void>;
  /** The clients that the observer runs: plain ones, and those on the routes of the user's. */
  setClients(clients: readonly ClientRequest[]): Promise<void>;
}

const retryMs = 200;
const maxAttempts = 6;

/**
 * `resendAll` repeats all settings to an observer that restarted; `same` tells whether it is still
 * the same process.
 */
export function observerSettings(
  http: ObserverHttp,
  clock: Clock,
  signal: AbortSignal,
): ObserverSettings & { resendAll(same: () => boolean): Promise<void> } {
  let login: Readonly<Record<string, string>> | null = null;
  let targets: readonly Target[] = [];
  let probes: Probes['probes'] = [];
  let clients: readonly ClientRequest[] = [];
  /** Settings are idempotent, so they are retried until a busy observer accepts them. */
  const putWithRetry = async (path: string, body: unknown) => {
    for (let left = maxAttempts; ; left--) {
      try {
        return await http.put(path, body);
      } catch (error) {
        if (signal.aborted || left <= 1) throw error;
        await clock.sleep(retryMs, signal);
      }
    }
  };
  return {
    setUndos: (undos) => putWithRetry('/undos', { undos }),
    setKeys: (keys) => putWithRetry('/keys', { keys }),
    setLogin(variables) {
      login = variables;
      return putWithRetry('/login', { variables });
    },
    setTargets(next) {
      targets = next;
      return http.put('/targets', { targets });
    },
    setProbes(keys) {
      probes = keys.map((key) => {
        const master = masterNameOf(key);
        return { key, slot: keySlot(key), ...(master === null ? {} : { master }) };
      });
      return putWithRetry('/probes', { probes });
    },
    setClients(wanted) {
      clients = wanted;
      return putWithRetry('/clients', { clients });
    },
    async resendAll(same) {
      for (;;) {
        try {
          if (login !== null) await http.put('/login', { variables: login });
          await http.put('/targets', { targets });
          await http.put('/probes', { probes });
          await http.put('/clients', { clients });
          return;
        } catch {
          await clock.sleep(retryMs, signal).catch(() => {});
          if (signal.aborted || !same()) return;
        }
      }
    },
  };
}
