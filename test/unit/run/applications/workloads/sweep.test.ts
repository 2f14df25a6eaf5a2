import { expect, test } from 'vitest';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { type App, faults, judgeWorkloads, simulate } from './simulated-app.ts';

const probes = [
  { periodSeconds: 1, failureThreshold: 1 },
  { periodSeconds: 2, failureThreshold: 40 },
  { periodSeconds: 10, failureThreshold: 3 },
  { periodSeconds: 10, failureThreshold: 6 },
  { periodSeconds: 45, failureThreshold: 2 },
];
const apps: Partial<App>[] = [
  ...[1, 7, 20, 45, 120].map((bootS) => ({ bootS })),
  ...probes.map((probe) => ({ probe })),
  { probe: probes[3], kubeEvents: 'forbidden' },
  { probe: probes[3], kubeEvents: 'throttled' },
];
const settings = (Object.keys(faults) as App['fault'][]).flatMap((fault) =>
  [1, 3].flatMap((pods) => [undefined, 30].map((stallAtS) => ({ fault, pods, stallAtS }))),
);

test.each(apps)('an app that is broken for ever fails, and its cure passes: %j', async (app) => {
  for (const setting of settings) {
    const broken = judgeWorkloads(await simulate({ ...app, ...setting, isBroken: true }));
    expect(broken, JSON.stringify(setting)).toEqual({ verdicts: ['fail'], states: ['fails'] });
    const cured = judgeWorkloads(await simulate({ ...app, ...setting, isBroken: false }));
    expect(cured, JSON.stringify(setting)).toEqual({ verdicts: ['pass'], states: ['works'] });
  }
});

test.each<Partial<App>>([
  { bootS: 20 },
  { bootS: 20, pods: 3 },
  { probe: probes[2] },
  { probe: probes[2], pods: 3 },
])('what the first fault broke still fails after the third: %j', async (app) => {
  const broken = judgeWorkloads(await simulate({ ...app, failovers: 3, isBroken: true }));
  expect(broken.states).toEqual(['fails']);
  const cured = judgeWorkloads(await simulate({ ...app, failovers: 3, isBroken: false }));
  expect(cured).toEqual({ verdicts: ['pass', 'pass', 'pass'], states: ['works'] });
});

test.each<Partial<App>>([{ bootS: 900 }, { probe: { periodSeconds: 60, failureThreshold: 30 } }])(
  'an app that takes longer to fail than the run waits is inconclusive: %j',
  async (app) => {
    const judged = judgeWorkloads(await simulate({ ...app, isBroken: true }));
    expect(judged).toEqual({ verdicts: ['inconclusive'], states: ['unknown'] });
  },
);

test.each<[string, (event: RunEvent) => boolean]>([
  ['its pods', ({ kind }) => kind === 'pod'],
  ['its manifests', ({ kind }) => kind === 'workloads'],
  ['any wait', ({ kind }) => kind === 'workloads-watched'],
  ['the last wait', (event) => 'final' in event],
])('a healthy app is not shown to work without %s', async (_, isRemoved) => {
  const events = await simulate({ isBroken: false });
  expect(judgeWorkloads(events.filter((event) => !isRemoved(event))).states).toEqual(['unknown']);
});
