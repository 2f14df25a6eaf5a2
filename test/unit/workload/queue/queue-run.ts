import type { RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { type ScriptedEvidence, type ScriptOptions, scriptRun } from '../../checker/script.ts';

/** A scripted run with jobs in place of increments. A job is known by its key and start, in ms. */
export interface QueueScript extends Omit<ScriptOptions, 'plan' | 'history' | 'events'> {
  readonly workload?: 'queue' | 'bullmq';
  /** When a job is processed; by default once, 5 ms after it was sent. */
  readonly processed?: (key: string, ms: number) => readonly number[];
  /** Whether Redis lacks a job in the end. */
  readonly isGone?: (key: string, ms: number) => boolean;
  readonly loss?: Plan['assert']['loss'];
  readonly idleMs?: number;
  /** From then on another process of the app answers. */
  readonly restartMs?: number;
  readonly without?: RunEvent['kind'];
}

export function queueRun(script: QueueScript): ScriptedEvidence {
  const { workload = 'queue', processed = (_, ms) => [ms + 5], idleMs = 0, restartMs = 0 } = script;
  let added: readonly Operation[] = [];
  const deliveries = (): readonly RunEvent[] => {
    const all = added.flatMap(({ id, key, startUs }) =>
      processed(key, startUs / 1000).map((ms) => ({ id, ms })),
    );
    const report = (instance: string, atMs: number, some: typeof all) => {
      const jobs = some.map(({ id, ms }) => [id, atMs - ms] as const);
      return { atUs: atMs * 1000, kind: 'deliveries', instance, first: 0, jobs } as const;
    };
    const early = all.filter(({ ms }) => ms < restartMs);
    const late = all.filter(({ ms }) => ms >= restartMs);
    return [
      ...(restartMs > 0 ? [report('old', restartMs, early)] : []),
      { ...report('new', 100_300 + idleMs, late), idleMs },
    ];
  };
  return scriptRun({
    ...script,
    plan: (plan) => ({
      ...plan,
      load: { ...plan.load, workload },
      assert: { ...plan.assert, loss: script.loss ?? plan.assert.loss },
    }),
    history(history) {
      history.operations = history.operations.map((operation) => ({
        ...operation,
        value: null,
        node: workload === 'bullmq' ? null : operation.node,
      }));
      added = history.operations.filter(({ outcome }) => outcome === 'ok');
      for (const { id, key, startUs } of added) {
        const ledger = history.ledgers.get(key) ?? [];
        if (script.isGone?.(key, startUs / 1000)) ledger.splice(ledger.indexOf(id), 1);
      }
    },
    events: (events) =>
      [...events, ...deliveries()].filter(
        ({ kind }) => kind !== 'counter-read' && kind !== script.without,
      ),
  });
}
