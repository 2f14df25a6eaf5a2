import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { marker } from '../../../../../src/platform/own-files.ts';
import { watchEventLines } from '../../../../../src/run/applications/event-lines/watch-event-lines.ts';
import { printingPods, startMs, textsOf } from './printing-pods.ts';

/** A run whose worker has done one job when the fault is injected. */
async function afterInjection() {
  const run = printingPods();
  const worker = run.add('worker-0');
  worker.print('done a');
  const watching = run.watch();
  await watching.inject();
  await run.pass(1000);
  const flaws = async () => {
    await watching.finish();
    return run.read().flaws.map(({ kind, message }) => `${kind}: ${message}`);
  };
  return { ...run, ...watching, worker, flaws };
}

describe('who takes part', () => {
  test('without event lines nothing is waited for or stored, and reading stops at the fault', async () => {
    const { add, watch, pass, path, reads, context, said } = printingPods();
    add('web-0').log.write('listening\n');
    const { watcher, inject, finish } = watch();
    await watcher.beforeFault('f1'); // the clock stands still
    await inject();
    await pass(500);
    const readsAtFault = reads.length;
    await pass(10_000);
    expect(reads).toHaveLength(readsAtFault);
    await finish();
    expect([readdirSync(path), said]).toEqual([[marker], []]);
    expect(context.recorder.events.map(({ kind }) => kind)).toEqual(['pod', 'fault']);
  });

  test('the logs of Redis, of our app and of an existing set-up are not read', async () => {
    const { add, watch, reads, context } = printingPods();
    add('redis-0', 'redis');
    add('hit-counter-0', 'app');
    await watch().inject();
    expect(reads).toEqual([]);
    const setup = { ...context.setup, existing: new Map() };
    expect(watchEventLines({ ...context, setup })).toBeNull();
  });

  test('lines that begin after the fault are not judged, and the run says so', async () => {
    const { add, watch, pass, path, said } = printingPods();
    const worker = add('worker-0');
    const { inject, finish } = watch();
    await inject();
    await pass(1000);
    worker.print('done a');
    await finish();
    expect(readdirSync(path)).toEqual([marker]);
    expect(said).toEqual([expect.stringContaining('StatefulSet/worker printed its first')]);
  });

  test('the fault waits for two jobs of a worker that is still starting', async () => {
    const { add, watch, pass, said } = printingPods();
    add('web-0').print('enqueued a');
    const worker = add('worker-0');
    let isReady = false;
    void watch()
      .watcher.beforeFault('f1')
      .then(() => {
        isReady = true;
      });
    await pass(15_000);
    expect(isReady).toBe(false);
    worker.print('done a');
    await pass(3000);
    expect(isReady).toBe(false);
    worker.print('done b');
    await pass(1000);
    expect([isReady, said]).toEqual([true, []]);
  });
});

describe('what is no flaw', () => {
  test('a line that a read cuts in half, a copy of a line, and numbers out of order', async () => {
    const { worker, pass, flaws, read } = await afterInjection();
    const [b, c, d] = [worker.next('done b'), worker.next('done c'), worker.next('done d')];
    worker.log.write(b.slice(0, 22));
    await pass(1000);
    worker.log.write(`${b.slice(22)}INFO ${b}${d}${c}`);
    expect(await flaws()).toEqual([]);
    expect(textsOf(read())).toEqual(['done a', 'done b', 'done d', 'done c']);
  });

  test('a restart, after which the same source counts from 1', async () => {
    const { worker, flaws, read } = await afterInjection();
    worker.print('done b');
    worker.restart();
    worker.print('done c');
    expect(await flaws()).toEqual([]);
    expect(textsOf(read())).toEqual(['done a', 'done b', 'done c']);
    expect(read().sources.map(({ restarts }) => restarts)).toEqual([0, 1]);
  });

  test('a new process with the name of an earlier one', async () => {
    const { worker, flaws, read } = await afterInjection();
    worker.log.write(`rkc p1 1 ${startMs + 900} done b\n`);
    expect(await flaws()).toEqual([]);
    expect(read().sources).toHaveLength(2);
  });

  test('a pod that is replaced after its log was read to the end', async () => {
    const { worker, add, pass, flaws, read } = await afterInjection();
    worker.print('done b');
    worker.see({ state: 'terminated' });
    await pass(200);
    worker.remove();
    add('worker-1').print('done c');
    expect(await flaws()).toEqual([]);
    expect(textsOf(read())).toEqual(['done a', 'done b', 'done c']);
  });

  test('failed reads that a later one makes up for', async () => {
    const { worker, pass, unreachable, flaws, read } = await afterInjection();
    unreachable.add('worker-0');
    worker.print('done b');
    await pass(5000);
    unreachable.clear();
    expect(await flaws()).toEqual([]);
    expect(read().size).toBe(2);
  });

  test('the deletion of a pod whose workload prints no event lines', async () => {
    const { add, pass, flaws } = await afterInjection();
    const web = add('web-0');
    await pass(1000);
    web.remove();
    expect(await flaws()).toEqual([]);
  });
});

describe('what is a flaw', () => {
  test('a missing number, with the time in which it was printed', async () => {
    const { worker, flaws, read } = await afterInjection();
    worker.next('done b');
    worker.print('done c');
    expect(await flaws()).toEqual(['gap: line 2 of source p1 in worker-0/main is missing']);
    const {
      atUs,
      flaws: [gap],
    } = read();
    expect(gap?.fromUs).toBeLessThan(atUs[0] ?? 0);
    expect(gap?.toUs).toBeGreaterThan(atUs[1] ?? 0);
  });

  test('two processes that share a source', async () => {
    const { worker, flaws } = await afterInjection();
    const line = worker.next('done b');
    worker.log.write(`${line}${line.replace('done b', 'done c')}`);
    expect(await flaws()).toEqual([expect.stringMatching(/^malformed: .*a SOURCE of its own/)]);
  });

  test('malformed lines, of which a few are quoted without secrets', async () => {
    const { worker, flaws } = await afterInjection();
    worker.log.write(`rkc p2 1 ${startMs} finished hunter2\n`.repeat(500));
    const found = await flaws();
    expect(found).toHaveLength(11);
    expect(found.at(-1)).toMatch(/EVENT must be.*finished \*\*\*" \(and 489 more like it\)$/);
  });

  test('a rotated log', async () => {
    const { worker, flaws } = await afterInjection();
    worker.log.rotate();
    worker.print('done b');
    expect(await flaws()).toEqual([expect.stringMatching(/^unread: .*was rotated/)]);
  });

  test('a pod that is deleted while it runs', async () => {
    const { worker, flaws } = await afterInjection();
    worker.remove();
    expect(await flaws()).toEqual([expect.stringMatching(/^unread: .*the pod was deleted/)]);
  });

  test('a last read that fails', async () => {
    const { unreachable, flaws } = await afterInjection();
    unreachable.add('worker-0');
    expect(await flaws()).toEqual([expect.stringMatching(/^unread: .*no route to the kubelet/)]);
  });

  test('a container that ends in the middle of a line', async () => {
    const { worker, flaws, read } = await afterInjection();
    worker.log.write(worker.next('done job-12').slice(0, -2));
    worker.restart();
    expect(await flaws()).toEqual([expect.stringMatching(/^unread: .*middle of a line/)]);
    expect(read().size).toBe(1);
  });

  test.each([
    ['is none while every job of that time is done', ['done a', 'done b'], []],
    ['is one when such a job is not done', ['done b'], ['unread']],
  ])('a log that was gone before the run looked %s', async (_, printed, kinds) => {
    const { add, watch, read } = printingPods();
    add('web-0').print('enqueued a', 'enqueued b');
    const worker = add('worker-0');
    worker.restart();
    worker.restart();
    worker.print(...printed);
    const { inject, finish } = watch();
    await inject();
    await finish();
    expect(read().flaws.map(({ kind }) => kind)).toEqual(kinds);
  });
});

describe('the waits', () => {
  const fault = {
    faultId: 'f1',
    injectedUs: 100_000,
    sinceUs: 1_000_000,
    budgetMs: 5000,
    graceMs: 0,
  };

  test('a worker is pending until it has done a job since the promotion', async () => {
    const { watcher, worker, pass } = await afterInjection();
    expect(watcher.pending(fault)).toEqual(['StatefulSet/worker']);
    worker.print('done b');
    await pass(500);
    expect(watcher.pending(fault)).toEqual([]);
  });

  test('it is not pending after its budget, or while it is stuck from the fault before', async () => {
    const { watcher, pass } = await afterInjection();
    await pass(5000);
    expect(watcher.pending(fault)).toEqual([]);
    expect(watcher.pending({ ...fault, graceMs: 2000 })).toHaveLength(1);
    await watcher.afterFault({ ...fault, healedUs: 2_000_000, deadlineMs: 0 });
    expect(watcher.pending({ ...fault, injectedUs: 6_000_000, sinceUs: 6_100_000 })).toEqual([]);
  });

  test("a lock's contender gets its lease on top of the budget", async () => {
    const { add, watch, pass } = printingPods();
    add('cron-0').print('acquired lock 3000');
    const { watcher, inject } = watch();
    await inject();
    await pass(7000);
    expect(watcher.pending(fault)).toEqual(['StatefulSet/cron']);
    await pass(2000);
    expect(watcher.pending(fault)).toEqual([]);
  });

  test('the end waits for the jobs before the cut-off, and not for later ones', async () => {
    const { add, worker, watcher, pass, read } = await afterInjection();
    const web = add('web-0');
    web.print('enqueued b');
    await pass(100);
    const finished = watcher.finish().then(watcher.stop);
    await pass(2000);
    web.print('enqueued c');
    worker.print('done b');
    await pass(1000);
    await finished;
    expect(textsOf(read())).toContain('done b');
    expect(read().end?.cutOffUs).toBe(1_200_000);
  });

  test('the end waits for a pod that has done no job since the fault', async () => {
    const { add, worker, watcher, pass, read } = await afterInjection();
    watcher.pending(fault);
    add('worker-1').print('done b');
    await pass(100);
    const finished = watcher.finish().then(watcher.stop);
    await pass(2000);
    worker.print('done c');
    await pass(1000);
    await finished;
    expect(textsOf(read())).toContain('done c');
  });

  test('the end waits beyond the budget for a job that is as slow as an earlier one', async () => {
    const { worker, watcher, pass, read } = await afterInjection();
    worker.print('enqueued b', 'started b');
    await pass(12_000);
    worker.print('done b', 'enqueued c', 'started c');
    await pass(100);
    const finished = watcher.finish().then(watcher.stop);
    await pass(12_000);
    worker.print('done c');
    await pass(1000);
    await finished;
    expect(textsOf(read())).toContain('done c');
  });

  test('a job that is never done ends the wait with the budget', async () => {
    const { add, pass, finish, read } = await afterInjection();
    add('web-0').print('enqueued b');
    await pass(100);
    await finish();
    expect(read().end).toEqual({ cutOffUs: 1_200_000, readUs: 9_200_000 });
  });

  test('a run that ends early stores its lines without an end', async () => {
    const { watcher, read } = await afterInjection();
    await watcher[Symbol.asyncDispose]();
    expect(read()).toMatchObject({ size: 1, end: null });
  });
});
