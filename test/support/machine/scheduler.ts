import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { concurrencies, mayStart } from './admission.ts';
import { type Counted, countNow, loadBetween } from './load.ts';
import { countOtherWork } from './other-work.ts';
import { nextOf, type Waiting } from './queue.ts';
import { machineVariable } from './run-slot.ts';
import { type Turn, tellTurns, turnsVariable } from './turns.ts';

/**
 * Vitest's global set-up: schedules the runs of test files that execute in parallel. Each run of the product
 * holds a connection while it lasts; a worker that dies lets go of its own.
 */

interface Waiter extends Waiting {
  readonly socket: Socket;
}

const sampleEveryMs = 250;
/** The machine's load is averaged over this many samples. */
const samples = 12;

export default function startScheduler(): () => void {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-machine-'));
  const path = join(dir, 'socket');
  const waiting: Waiter[] = [];
  const beganMs = performance.now();
  const running = new Map<Waiter, number>();
  const ended: Turn[] = [];
  const turns = new Map<string, number>();
  const counted: Counted[] = [];
  const otherTicks = countOtherWork();
  const atFirst = countNow();
  let atLastOfMany = atFirst;
  let turn = 0;
  let startedAtMs = Number.NEGATIVE_INFINITY;
  let next: { readonly waiter: Waiter; readonly sinceMs: number } | null = null;

  const server = createServer((socket) => {
    let asked: Waiter | null = null;
    socket.setEncoding('utf8').once('data', (line: string) => {
      const [owner = '', wanted] = line.trim().split(' ');
      asked = {
        socket,
        owner,
        concurrency: concurrencies.find((name) => name === wanted) ?? 'many',
      };
      waiting.push(asked);
      look();
    });
    socket.on('error', () => {}); // it ends with 'close'
    socket.on('close', () => {
      if (!asked) return;
      const fromMs = running.get(asked);
      if (fromMs !== undefined) {
        const { concurrency } = asked;
        ended.push({ concurrency, fromMs: fromMs - beganMs, toMs: performance.now() - beganMs });
        if (concurrency === 'many') atLastOfMany = countNow();
      }
      running.delete(asked);
      const at = waiting.indexOf(asked);
      if (at >= 0) waiting.splice(at, 1);
      look();
    });
  });

  const look = () => {
    const nowMs = performance.now();
    const waiter = nextOf(waiting, turns);
    if (waiter === null) {
      next = null;
      return;
    }
    if (next?.waiter !== waiter) next = { waiter, sinceMs: nowMs };
    const machine = {
      running: [...running.keys()].map(({ concurrency }) => concurrency),
      sinceStartMs: nowMs - startedAtMs,
      ...loadBetween(counted[0], counted.at(-1)),
      cpus: availableParallelism(),
    };
    if (!mayStart(machine, waiter.concurrency, nowMs - next.sinceMs)) return;
    waiting.splice(waiting.indexOf(waiter), 1);
    running.set(waiter, nowMs);
    turns.set(waiter.owner, ++turn);
    startedAtMs = nowMs;
    next = null;
    waiter.socket.write('go\n');
  };
  const timer = setInterval(() => {
    counted.push(countNow(otherTicks()));
    if (counted.length > samples) counted.shift();
    look();
  }, sampleEveryMs);

  server.listen(path);
  process.env[machineVariable] = path;
  return () => {
    clearInterval(timer);
    const file = process.env[turnsVariable];
    if (file !== undefined && ended.length > 0) {
      writeFileSync(file, tellTurns(ended, loadBetween(atFirst, atLastOfMany).idle));
    }
    for (const { socket } of [...waiting, ...running.keys()]) socket.destroy();
    server.close();
    rmSync(dir, { recursive: true, force: true });
  };
}
