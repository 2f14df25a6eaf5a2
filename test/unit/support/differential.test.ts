import { expect, test } from 'vitest';
import { compare } from '../../differential/compare.ts';
import {
  type DrawnContainer,
  type DrawnPod,
  drawPods,
  type Step,
  steps,
} from '../../differential/draw.ts';
import { parseJournal, type StepTrace, type Trace } from '../../differential/trace.ts';

const drawn = drawPods(1, 1)[0] as DrawnPod;
const plain = { ...(drawn.containers[0] as DrawnContainer), onTerm: 0, preStop: null };
const pod: DrawnPod = {
  ...drawn,
  containers: [
    { ...plain, name: 'side', role: 'sidecar' },
    { ...plain, name: 'main', role: 'main' },
  ],
  actions: { ...drawn.actions, end: { how: 'delete', graceSeconds: null } },
};

type Side = Partial<StepTrace>;
const journal = (...lines: string[]): Side => ({ events: parseJournal(lines) });
const ended = (exitCode: number, restartCount: number): Side => {
  const state = { terminated: { exitCode, reason: 'Error', finishedAt: '' } };
  return {
    status: {
      containerStatuses: [{ name: 'main', ready: false, restartCount, state, lastState: {} }],
    },
  };
};

function subjects(step: Step, embedded: Side, kind: Side): string[] {
  const quiet = { atRest: true, status: { phase: 'Running' }, events: [], dial: 'not dialled' };
  const trace = (side: Side): Trace => ({
    [pod.name]: Object.fromEntries(
      steps.map((one) => [one, one === step ? { ...quiet, ...side } : quiet]),
    ),
  });
  return compare([pod], trace(embedded), trace(kind)).map(({ subject }) => subject);
}

test('a seed draws the same pods in a batch of any size, and another seed draws others', () => {
  expect(drawPods(7, 9).slice(0, 3)).toEqual(drawPods(7, 3));
  expect(drawPods(8, 1)[0]?.containers).not.toEqual(drawPods(7, 1)[0]?.containers);
});

test('exit codes, restart counts and files must be equal', () => {
  expect(subjects('first', ended(3, 1), ended(3, 1))).toEqual([]);
  expect(subjects('first', ended(3, 1), ended(137, 2))).toEqual(['main: state', 'main: restarts']);
  expect(
    subjects('reboot', journal('1 main 2 sees f=660'), journal('1 main 2 sees f=400')),
  ).toEqual(['main: events without readiness']);
});

test('a time may double and grow by six seconds, and no more', () => {
  const after = (seconds: number) =>
    journal('0 main 1 starts', `${seconds} main 1 liveness passes`);
  expect(subjects('start', after(4), after(14))).toEqual([]);
  expect(subjects('start', after(4), after(15))).toHaveLength(1);
  expect(subjects('start', after(15), after(4))).toHaveLength(1);
});

test.each([
  ['start', 'main 1 liveness passes', 'main 1 readiness passes', []],
  ['start', 'side 1 starts', 'main 1 starts', []],
  ['start', 'side 1 startup passes', 'main 1 starts', ['side startup passes before main starts']],
  ['end', 'main 1 preStop ends', 'main 1 gets SIGTERM', ['main: events without readiness']],
  ['end', 'main 1 exits', 'side 1 gets SIGTERM', ['main exits before side gets SIGTERM']],
] as const)(
  '%s: the order of "%s" and "%s" counts only if the kubelet keeps it',
  (step, one, other, expected) => {
    expect(
      subjects(step, journal(`1 ${other}`, `1 ${one}`), journal(`1 ${one}`, `1 ${other}`)),
    ).toEqual(expected);
  },
);

test('no address may fail on embedded and be silent on kind', () => {
  const [fails, silent] = [{ dial: 'fails with EHOSTUNREACH' }, { dial: 'silent' }];
  expect(subjects('end', fails, silent)).toEqual(['dial after deletion']);
  expect(subjects('first', fails, silent)).toEqual(['dial']);
  expect(subjects('end', { dial: 'answers s1-p0' }, silent)).toEqual(['dial after deletion']);
  expect(subjects('end', fails, { dial: 'answers s1-p0' })).toEqual(['dial after deletion']);
});

test("a reboot may change a sidecar's restart count, but not a main container's", () => {
  const restarted = (name: string, restartCount: number): Side => {
    const state = { running: { startedAt: '' } };
    return {
      status: { containerStatuses: [{ name, ready: true, restartCount, state, lastState: {} }] },
    };
  };
  const differing = (step: Step, name: string) =>
    subjects(step, restarted(name, 1), restarted(name, 0));
  expect(differing('reboot', 'side')).toEqual([]);
  expect(differing('reboot', 'main')).toEqual(['main: restarts']);
  expect(differing('first', 'side')).toEqual(['side: restarts']);
});

test('a pod that comes to rest on neither provider is no agreement', () => {
  expect(subjects('start', { atRest: false }, { atRest: false })).toEqual(['at rest']);
});
