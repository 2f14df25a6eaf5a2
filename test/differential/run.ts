/** Takes a batch of drawn pods through their steps on one provider, and records what happened. */
import { DeadlineError } from '../../src/model/errors.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { waitFor } from '../../src/platform/wait.ts';
import { openEmbedded } from '../../src/provider/embedded/provider.ts';
import type { Provider } from '../../src/provider/provider.ts';
import { Workbench } from '../contract/workbench.ts';
import { type Lab, memoryJournal, openLabCluster } from '../e2e/lab.ts';
import { type Action, type DrawnPod, type Step, steps } from './draw.ts';
import { finalizer, objectsOf, openPort, witness } from './objects.ts';
import {
  type Entry,
  isAtRest,
  parseJournal,
  type Status,
  statusesOf,
  type Trace,
} from './trace.ts';

/** Counts from the last time that a pod came to rest. */
const stepTimeoutMs = 150_000;
/** A kubelet that gets all pods at once takes many seconds for each. */
const actionsPerPoll = 2;

/** One control plane and one worker. Confined, so that no dial to a deleted pod leaves the cluster. */
export async function openCluster(name: 'embedded' | 'kind', lab: Lab): Promise<Provider> {
  if (name === 'embedded') {
    const signal = AbortSignal.timeout(120_000);
    return openEmbedded({
      namespace: 'differential',
      nodes: 2,
      undo: memoryJournal(),
      log() {},
      signal,
    });
  }
  const cluster = await openLabCluster(lab, { nodes: 2 });
  await cluster.provider.confine?.(AbortSignal.timeout(60_000)).catch(async (error: unknown) => {
    await cluster.close();
    throw error;
  });
  return { ...cluster.provider, dispose: cluster.close };
}

export async function runPods(
  provider: Provider,
  batch: readonly DrawnPod[],
  log: (line: string) => void,
): Promise<Trace> {
  const bench = new Workbench();
  bench.provider = provider;
  await bench.apply(witness);
  const { nodeName } = (await bench.ready('witness')).spec as { nodeName: string };
  const files = batch.map(({ name }) => name).join(' ');
  await bench.sh('witness', `cd /journal; touch ${files}; chmod 666 ${files}`);
  const trace: Trace = {};
  let pods = batch;
  let last = await look(bench, files);

  for (const step of steps) {
    const startMs = performance.now();
    const before = last;
    const waiting =
      step === 'reboot' ? [] : pods.filter(({ actions }) => actions[step].how !== 'nothing');
    const resting = new Set<string>();
    if (step === 'reboot') {
      await provider.breakNode?.(nodeName, 'stop', { healAfterMs: 120_000 }, bench.signal);
      await provider.healNode?.(nodeName, bench.signal);
    }
    let progressMs = 0;
    const signal = AbortSignal.timeout(1_800_000);
    const wait = { what: step, timeoutMs: stepTimeoutMs, moreMs: () => progressMs, everyMs: 1000 };
    await waitFor({ ...wait, signal }, async () => {
      await Promise.all(
        waiting
          .splice(0, actionsPerPoll)
          .map((pod) => act(bench, pod, pod.actions[step], before.objects.get(pod.name))),
      );
      // The witness reboots with the others.
      const now = await look(bench, files).catch((error: unknown) => {
        if (step !== 'reboot') throw error;
      });
      if (!now) return { done: false, seen: 'no witness' };
      last = now;
      const restingBefore = resting.size;
      resting.clear();
      for (const pod of pods)
        if (
          !waiting.includes(pod) &&
          isAtRest(pod, pod.actions[step], before.of(pod.name), now.of(pod.name))
        )
          resting.add(pod.name);
      if (resting.size > restingBefore) progressMs = performance.now() - startMs;
      return resting.size === pods.length
        ? { done: true, value: null }
        : { done: false, seen: 'busy pods' };
    }).catch((error: unknown) => {
      // The trace names the pods that are stuck, but a failed action spoils the batch.
      if (!(error instanceof DeadlineError && error.what === step)) throw error;
    });
    const dials = await dial(
      bench,
      pods.map(({ name }) => last.of(name).status),
      step,
    );
    for (const [at, { name }] of pods.entries()) {
      const { status, journal } = last.of(name);
      const events = journal.slice(before.of(name).journal.length);
      trace[name] = {
        ...trace[name],
        [step]: { atRest: resting.has(name), status, events, dial: dials[at] },
      };
    }
    const seconds = Math.round((performance.now() - startMs) / 1000);
    log(
      `${provider.name}, ${step}: ${resting.size} of ${pods.length} pods at rest after ${seconds} s`,
    );
    // A pod that is stuck would hold up each later step.
    pods = pods.filter(({ name }) => resting.has(name));
  }
  for (const { name } of batch) {
    await release(bench, last.objects.get(name));
    await provider.remove(`differential=${name}`, bench.signal);
  }
  return trace;
}

/** The statuses are read first, so the journals are never behind them. */
async function look(bench: Workbench, files: string) {
  const listed = await bench.provider.list('Pod', null, bench.signal);
  const objects = new Map(listed.map((pod) => [pod.metadata.name, pod]));
  const lines = (await bench.sh('witness', `cd /journal; grep -H . ${files} || true`)).split('\n');
  const of = (name: string): { status: Status; journal: Entry[] } => ({
    status: (objects.get(name)?.status ?? {}) as Status,
    journal: parseJournal(
      lines.flatMap((line) => (line.startsWith(`${name}:`) ? line.slice(name.length + 1) : [])),
    ),
  });
  return { objects, of };
}

async function act(
  bench: Workbench,
  pod: DrawnPod,
  action: Action,
  object?: KubeObject,
): Promise<void> {
  if (action.how === 'create') {
    await release(bench, object);
    await bench.until(
      `${pod.name} to be gone`,
      async () => !(await bench.find(pod.name)) || 'there',
    );
    return bench.apply(...objectsOf(pod));
  }
  if (!object) throw new Error(`pod ${pod.name} is missing`);
  if (action.how === 'delete') await bench.deletePod(object, action.graceSeconds);
  if (!('container' in action)) return;
  const target = statusesOf(object.status as Status).find(({ name }) => name === action.container);
  const ref = { name: pod.name, uid: object.metadata.uid ?? '' };
  if (target?.state.running)
    await bench.provider.signalProcess?.(ref, action.container, action.how, bench.signal);
}

async function release(bench: Workbench, object?: KubeObject): Promise<void> {
  if (!object) return;
  const { name: pod, uid = '' } = object.metadata;
  await bench.provider.release({ pod, uid, finalizer }, bench.signal);
}

/** Dials the pods that run, and at the end the deleted ones, whose addresses no new pod then takes. */
async function dial(bench: Workbench, statuses: readonly Status[], step: Step): Promise<string[]> {
  const hosts = statuses.map(({ phase, podIP }) =>
    phase === 'Running' || step === 'end' ? podIP : null,
  );
  const script = `Promise.all(${JSON.stringify(hosts)}.map((host) => host && new Promise((done) =>
    require('net').connect({ host, port: ${openPort}, timeout: 10000 }).on('timeout', () => done('silent'))
      .on('data', (name) => done('answers ' + name)).on('error', ({ code }) => done('fails with ' + code))
  ))).then((all) => { console.log(JSON.stringify(all.map((one) => one ?? 'not dialled'))); process.exit() })`;
  const { stdout } = await bench.provider.exec(
    'witness',
    'main',
    ['node', '-e', script],
    { timeoutMs: 60_000 },
    bench.signal,
  );
  return JSON.parse(stdout.toString('utf8'));
}
