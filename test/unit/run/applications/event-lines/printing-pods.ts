import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { readLogSince } from '../../../../../src/kube/client/log-since.ts';
import type { EventLines } from '../../../../../src/model/application/event-lines/event-lines.ts';
import { lineEvents } from '../../../../../src/model/application/event-lines/protocol.ts';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { ContainerState, PodState } from '../../../../../src/model/kube/pod.ts';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import type { Clock } from '../../../../../src/platform/clock.ts';
import { writeMarker } from '../../../../../src/platform/own-files.ts';
import {
  type LinesContext,
  watchEventLines,
} from '../../../../../src/run/applications/event-lines/watch-event-lines.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { eventLinesIn } from '../../../../../src/stored/read-event-lines.ts';
import { kubeletLog } from '../../../kube/kubelet-log.ts';

export const startMs = 1798361000000;

/** A clock that moves only when it is told to. */
function manualClock() {
  let nowMs = 0;
  const sleepers = new Set<{ readonly atMs: number; readonly wake: () => void }>();
  const clock: Clock = {
    nowUs: () => nowMs * 1000,
    wallMs: () => startMs + nowMs,
    sleep: (ms, signal) =>
      new Promise((wake, reject) => {
        signal?.throwIfAborted();
        const onAbort = () => reject(signal?.reason);
        signal?.addEventListener('abort', onAbort);
        sleepers.add({
          atMs: nowMs + ms,
          wake() {
            signal?.removeEventListener('abort', onAbort);
            wake();
          },
        });
      }),
  };
  const pass = async (ms: number): Promise<void> => {
    for (const endMs = nowMs + ms; nowMs < endMs; await setImmediate()) {
      nowMs += 100;
      for (const one of sleepers) if (one.atMs <= nowMs && sleepers.delete(one)) one.wake();
    }
  };
  return { clock, pass };
}

export function podOf(name: string, container: Partial<ContainerState> = {}): PodState {
  return {
    name,
    uid: name,
    labels: {},
    owner: { kind: 'StatefulSet', name: name.replace(/-\d+$/, '') },
    nodeName: 'node-1',
    phase: 'Running',
    ips: [],
    ready: true,
    terminating: false,
    finalizers: [],
    reason: null,
    containers: [
      {
        name: 'main',
        image: 'app',
        state: 'running',
        reason: null,
        message: null,
        exitCode: null,
        restarts: 0,
        ready: true,
        lastExit: null,
        ...container,
      },
    ],
  };
}

/** Pods that print on demand, and the context of a run that reads their logs. */
export function printingPods({ compress = false } = {}) {
  const { clock, pass } = manualClock();
  const path = mkdtempSync(join(tmpdir(), 'rkc-lines-'));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  writeMarker(path);
  const recorder = openRecorder(clock, 0, { write() {}, close: async () => {} });
  const logs = new Map<string, ReturnType<typeof kubeletLog>>();
  const unreachable = new Set<string>();
  const said: string[] = [];
  const reads: string[] = [];
  const context: LinesContext = {
    clock,
    recorder,
    signal: new AbortController().signal,
    folder: { path },
    plan: { compress, assert: { outageBudgetMs: 8000 } },
    setup: { existing: null, app: { service: 'hit-counter', own: true } },
    redact: (text) => text.replace(/hunter\d/g, '***'),
    progress: { say: (text) => void said.push(text) },
    onWriteFailure(error) {
      throw error;
    },
    provider: {
      traits: providerTraits.kubeconfig,
      async exec() {
        const stdout = Buffer.from(`${(clock.wallMs() / 1000).toFixed(3)}000000\n`);
        return { exitCode: 0, stdout, stderr: Buffer.alloc(0) };
      },
      async readLog({ name }, _container, options) {
        reads.push(name);
        const log = logs.get(name);
        if (!log || unreachable.has(name)) throw new Error('no route to the kubelet');
        return readLogSince(log.fetch, options);
      },
    },
  };
  const add = (name: string, part: 'other' | 'app' | 'redis' = 'other') => {
    const log = kubeletLog(clock.wallMs);
    logs.set(name, log);
    const see = (container: Partial<ContainerState> = {}) =>
      recorder.record({
        kind: 'pod',
        part,
        pod: podOf(name, { restarts: log.restarts, ...container }),
      });
    see();
    let n = 0;
    const next = (text: string): string => `rkc p1 ${++n} ${clock.wallMs()} ${text}\n`;
    return {
      log,
      see,
      /** The text of its next line, which is not printed. */
      next,
      print: (...texts: string[]) => log.write(texts.map(next).join('')),
      restart() {
        n = 0;
        log.restart();
        see();
      },
      remove() {
        logs.delete(name);
        recorder.record({ kind: 'pod-gone', name, uid: name });
      },
    };
  };
  const during = async (step: Promise<void>): Promise<void> => {
    let isOver = false;
    const over = step.finally(() => {
      isOver = true;
    });
    await setImmediate();
    while (!isOver) await pass(100);
    await over;
  };
  const read = (): EventLines => {
    const { eventLines } = eventLinesIn(path);
    if (!eventLines) throw new Error('no event lines were stored');
    return eventLines;
  };
  const watch = () => {
    const watcher = watchEventLines(context);
    if (!watcher) throw new Error('nothing is watched');
    onTestFinished(async () => await watcher[Symbol.asyncDispose]());
    return {
      watcher,
      async inject(): Promise<void> {
        await during(watcher.beforeFault('f1'));
        await pass(100);
        recorder.record({ kind: 'fault', faultId: 'f1', targets: [] } as unknown as EventBody);
      },
      finish: () => during(watcher.finish().then(watcher.stop)),
    };
  };
  return { context, path, pass, add, watch, read, unreachable, said, reads };
}

export function textsOf(lines: EventLines): readonly string[] {
  const textAt = (at: number) =>
    `${lineEvents[lines.event[at] ?? 0]} ${lines.idText(lines.id[at] ?? 0)}`;
  return Array.from({ length: lines.size }, (_, at) => textAt(at));
}
