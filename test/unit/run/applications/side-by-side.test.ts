import { expect, test } from 'vitest';
import type { EventBody } from '../../../../src/model/event.ts';
import { sideBySide } from '../../../../src/run/applications/side-by-side.ts';
import type { ApplicationWatcher } from '../../../../src/run/applications/watcher.ts';
import type { RunContext } from '../../../../src/run/context.ts';

const fault = {
  faultId: 'f1',
  injectedUs: 0,
  sinceUs: 0,
  healedUs: 0,
  budgetMs: 1,
  graceMs: 0,
  deadlineMs: 1,
};
const steps = ['open', 'beforeFault', 'pending', 'afterFault', 'finish', 'dispose'] as const;
type Step = (typeof steps)[number];

/** Takes two watchers through a fault. The probes' one calls `fail` in one of its steps. */
async function watched(failsIn: Step, fail: (run: AbortController) => never) {
  const run = new AbortController();
  const events: EventBody[] = [];
  const calls = { probes: [] as Step[], workloads: [] as Step[] };
  const signals = new Map<string, AbortSignal>();
  const opener = (name: keyof typeof calls) => ({
    name,
    open(signal: AbortSignal): ApplicationWatcher {
      const call = (step: Step): void => {
        calls[name].push(step);
        if (name === 'probes' && step === failsIn) fail(run);
      };
      signals.set(name, signal);
      call('open');
      return {
        beforeFault: async () => call('beforeFault'),
        pending() {
          call('pending');
          return [name];
        },
        afterFault: async () => call('afterFault'),
        finish: async () => call('finish'),
        [Symbol.asyncDispose]: async () => call('dispose'),
      };
    },
  });
  const context = {
    recorder: { record: (event: EventBody) => events.push(event) },
    progress: { say: () => {} },
    signal: run.signal,
  } as unknown as RunContext;
  await using applications = sideBySide(context, [opener('probes'), opener('workloads')]);
  await applications.beforeFault('f1');
  const pending = applications.pending(fault);
  await applications.afterFault(fault);
  await applications.finish();
  return { events, calls, signals, pending };
}

function broken(): never {
  throw new Error('no route');
}

test.each(steps.slice(0, -1))('a watcher that throws in %s drops out alone', async (step) => {
  const { events, calls, signals } = await watched(step, broken);
  expect(events).toEqual([
    { kind: 'watcher-failed', watcher: 'probes', message: 'stopped watching the probes: no route' },
  ]);
  const until = steps.slice(0, steps.indexOf(step) + 1);
  expect(calls).toEqual({
    probes: step === 'open' ? until : [...until, 'dispose'],
    workloads: steps,
  });
  expect([...signals.values()].map(({ aborted }) => aborted)).toEqual([true, false]);
});

test('nothing waits for a watcher that has dropped out', async () => {
  expect((await watched('beforeFault', broken)).pending).toEqual(['workloads']);
  expect((await watched('finish', broken)).pending).toEqual(['probes', 'workloads']);
});

test('a failure to clean up is only a note', async () => {
  expect((await watched('dispose', broken)).events).toEqual([
    { kind: 'note', text: 'could not stop watching the probes: no route' },
  ]);
});

test('an interrupted run ends with its own reason', async () => {
  const interrupt = (run: AbortController): never => {
    run.abort(new Error('interrupted'));
    return broken();
  };
  await expect(watched('beforeFault', interrupt)).rejects.toThrow('interrupted');
});

test('no watcher stops before all final waits are over, and the probes stop last', async () => {
  const ended: string[] = [];
  const watchers = (['probes', 'event-lines'] as const).map((name) => {
    const step = (what: string) => async () => {
      if (name !== 'probes') await new Promise(setImmediate);
      ended.push(`${what} ${name}`);
    };
    return {
      name,
      open: () => ({ finish: step('finish'), stop: step('stop') }) as ApplicationWatcher,
    };
  });
  await sideBySide({ signal: new AbortController().signal } as RunContext, watchers).finish();
  expect(ended).toEqual(['finish event-lines', 'finish probes', 'stop event-lines', 'stop probes']);
});
