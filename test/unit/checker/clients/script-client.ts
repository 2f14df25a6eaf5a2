import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { ClientEvidence } from '../../../../src/checker/run-index.ts';
import type { ClientLibraryEvent } from '../../../../src/model/event/client.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { buildReport } from '../../../../src/report/build.ts';
import { scriptRun } from '../script.ts';
import { idOf, times } from '../script-plan.ts';

const keys = [
  { key: 'c0', slot: 200, owner: 0 },
  { key: 'c1', slot: 6000, owner: 1 },
  { key: 'c2', slot: 12_000, owner: 2 },
] as const;
const everyMs = 200;
const timeoutMs = 1000;

/** A client library in the run of script.ts. Without options it is back right after the promotion. */
export interface ClientScript {
  readonly client?: Partial<ClientLibraryEvent>;
  /** When it writes the victim's key again, ms since run start. */
  readonly backMs?: number;
  /** When its load ends. */
  readonly endMs?: number;
  /** Further times in which its requests fail. */
  readonly isAway?: (key: string, ms: number) => boolean;
  readonly error?: string;
  /** How often a request is in the ledger; usually once if it was acknowledged. */
  readonly applied?: (key: string, ms: number) => number | undefined;
  readonly events?: readonly RunEvent[];
}

export function scriptClient(script: ClientScript = {}) {
  const { backMs = 27_800, error = 'timeout', isAway, applied } = script;
  const operations: Operation[] = [];
  const events: RunEvent[] = [...(script.events ?? [])];
  for (const [lane, { key, slot, owner }] of keys.entries()) {
    const entries: string[] = [];
    for (let ms = 6000; ms < (script.endMs ?? 100_000); ms += everyMs) {
      const isHit = owner === 0 && ms >= times.stopped;
      const failed = (isHit && ms < backMs) || isAway?.(key, ms);
      const id = `${key}:${ms}`;
      const value = entries.length + 1;
      entries.push(...Array.from({ length: applied?.(key, ms) ?? (failed ? 0 : 1) }, () => id));
      const startUs = Math.round((ms + (lane * everyMs) / keys.length) * 1000);
      operations.push({
        id,
        key,
        worker: lane,
        intendedUs: startUs,
        startUs,
        endUs: startUs + (failed ? timeoutMs : 4) * 1000,
        outcome: failed ? 'indeterminate' : 'ok',
        value: failed ? null : value,
        error: failed ? error : null,
        node: failed ? null : idOf(isHit ? 3 : owner),
      });
    }
    const read = { atUs: 101_000_000, key, owner: 'x' };
    events.push(
      { atUs: 5_000_000, kind: 'initial', key, slot, value: 0, ledger: 0 },
      { ...read, kind: 'counter-read', stage: 'after', value: entries.length, error: null },
      { ...read, kind: 'ledger', offset: 0, entries, last: true },
    );
  }
  const client: ClientLibraryEvent = {
    kind: 'client-library',
    id: 'ioredis',
    name: 'ioredis',
    version: '6.2.0',
    preset: 'defaults',
    options: {},
    informational: false,
    rate: (1000 * keys.length) / everyMs,
    ...script.client,
  };
  return { client, events, operations } satisfies ClientEvidence;
}

/** The library's words for an error class. */
export const says = (error: string, message: string): ClientScript => ({
  error,
  events: [{ atUs: 21_000_000, kind: 'client-error', error, message }],
});

/** The healthy run of script.ts with these clients, and its report. */
export function clientsRun(clients: readonly ClientEvidence[]) {
  const declared = clients.map(({ client }) => ({ ...client, atUs: 4_000_000 }));
  const evidence = { ...scriptRun({ events: (events) => [...events, ...declared] }), clients };
  const report = buildReport({
    toolVersion: '0.1.0',
    run: { id: 'r1', seed: 7, startedAt: '2026-01-01T00:00:00.000Z', wallMs: 101_000 },
    environment: {
      provider: 'embedded',
      kubernetes: 'embedded',
      redis: '7.0.15',
      topology: 'cluster',
      fidelity: [],
      host: { platform: 'linux', cpus: 2, node: 'v24.0.0' },
      clockErrorMs: 0.3,
    },
    plan: evidence.plan,
    events: evidence.events,
    evaluation: evaluate(evidence),
    evidence: [],
  });
  return { evidence, report };
}
