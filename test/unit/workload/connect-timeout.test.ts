import { spawn } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { hitCounterProtocol } from '../../../src/workload/hit-counter.ts';
import type { HttpAnswer } from '../../../src/workload/http-answer.ts';
import { openHttpTarget } from '../../../src/workload/undici-target.ts';

/**
 * Goal: a request whose connection is not made in time was never sent, and says so; one that was sent
 * and not answered is unknown. Method: a server that never accepts, behind a queue of two connections
 * that the kernel makes for it. Their time is up when the test says so: after the first was sent.
 */
const server = `
  const server = require('node:net').createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 });
  server.on('listening', () => {
    require('node:fs').writeSync(1, String(server.address().port));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

/** Where undici tells of each request that it writes to a connection. */
const sending = 'undici:client:sendHeaders';

test('no connection in time: rejected; connected and not answered: indeterminate', async () => {
  const child = spawn(process.execPath, ['-e', server], { stdio: ['ignore', 'pipe', 'inherit'] });
  const onSent = vi.fn();
  subscribe(sending, onSent);
  try {
    const [port] = await once(child.stdout, 'data');
    const timeoutMs = 170_000;
    // not fake timers: undici keeps one timer for the whole process, which later tests need
    const timers = vi.spyOn(globalThis, 'setTimeout');
    const target = openHttpTarget({
      origin: `http://127.0.0.1:${port}`,
      timeoutMs,
      protocol: hitCounterProtocol(),
    });
    const ended = Promise.all(
      Array.from(
        { length: 6 },
        (_, n) => new Promise<HttpAnswer>((resolve) => target.hit('hits', `a:${n}`, resolve)),
      ),
    );
    await expect.poll(() => onSent).toHaveBeenCalled();
    const due = timers.mock.calls.filter(([, ms]) => ms === timeoutMs);
    expect(due).toHaveLength(6);
    for (const [expire, , ...args] of due) expire(...args);
    const answers = await ended;
    await target.close();
    const of = (outcome: string) => answers.filter((answer) => answer.outcome === outcome);
    expect(new Set(of('indeterminate').map(({ error }) => error))).toEqual(new Set(['timeout']));
    expect(new Set(of('rejected').map(({ error }) => error))).toEqual(new Set(['connect-timeout']));
    expect(of('indeterminate').length).toBeLessThan(6);
    expect(of('indeterminate')).toHaveLength(onSent.mock.calls.length);
    expect(of('rejected').length + of('indeterminate').length).toBe(6);
  } finally {
    unsubscribe(sending, onSent);
    child.kill('SIGKILL');
  }
});

/** Answers at once, each with the number of connections so far. */
const quick = `
  let count = 0;
  const answer = (_, response) => response.end('I have been hit ' + count + ' times since deployment.');
  const server = require('node:http').createServer({ keepAliveTimeout: 60_000 }, answer);
  server.on('connection', () => { count++; });
  server.listen(0, '127.0.0.1', () => require('node:fs').writeSync(1, String(server.address().port)));`;

/** Nothing of this process runs meanwhile, as on a machine without a CPU for it. */
const standStill = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test('a reply that arrived in time during our own stall counts, and late ones cost no connection', async () => {
  const child = spawn(process.execPath, ['-e', quick], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [port] = await once(child.stdout, 'data');
    const timeoutMs = 500;
    const target = openHttpTarget({
      origin: `http://127.0.0.1:${port}`,
      timeoutMs,
      protocol: hitCounterProtocol(),
    });
    const hit = (id: string) =>
      new Promise<HttpAnswer>((resolve) => target.hit('hits', id, resolve));
    const unconnected = hit('a');
    standStill(2 * timeoutMs);
    expect(await unconnected).toMatchObject({ outcome: 'rejected', error: 'connect-timeout' });
    expect(await hit('b')).toMatchObject({ outcome: 'ok', value: 1 });
    // a connection is used again some turns of the event loop after its last answer
    const turns = async () => {
      for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
    };
    await turns();
    const sent = hit('c');
    await turns();
    standStill(2 * timeoutMs);
    expect(await sent).toMatchObject({ outcome: 'ok', value: 1 });
    await target.close();
  } finally {
    child.kill('SIGKILL');
  }
});
