import { describe, expect, test } from 'vitest';
import type { PodState } from '../../../src/model/kube/pod.ts';
import type { NodeView } from '../../../src/model/view.ts';
import { presenceViolations, unseenViolation } from '../../../src/topology/presence.ts';
import { podOf, serverView } from './replication-world.ts';

/** Goal: who is there, ready and was asked. Method: one pod, changed in one thing at a time. */
const ready = podOf(0);
const container = (
  state: 'running' | 'waiting',
  reason: string | null,
): PodState['containers'][number] => ({
  name: 'redis',
  image: 'redis',
  state,
  reason,
  message: null,
  exitCode: null,
  restarts: 0,
  ready: false,
  lastExit: null,
});
const found = (pod: PodState, seen: boolean) =>
  presenceViolations(
    {
      live: [pod],
      seen: seen ? [{ pod }] : [],
      unseen: [],
      replaces: new Map([[pod.name, pod.name]]),
    },
    { ids: new Map([[pod.name, 'x']]) },
  ).map(({ code, violation }) => [code, violation]);
const notReady = (phase: PodState['phase'], reason: string | null) => ({
  kind: 'pod-not-ready',
  pod: ready.name,
  phase,
  reason,
});

describe('a live pod', () => {
  test('that is ready has no violation', () => {
    expect(found(ready, true)).toEqual([]);
  });
  test('that is not ready but answers differs from one that is down', () => {
    const pod = { ...ready, ready: false };
    expect(found(pod, true)).toEqual([['not-ready', notReady('Running', null)]]);
    expect(found(pod, false)).toEqual([['pod-down', notReady('Running', null)]]);
    const pending = { ...pod, phase: 'Pending' as const };
    expect(found(pending, true)).toEqual([['pod-down', notReady('Pending', null)]]);
    expect(found({ ...pending, ready: true }, true)).toHaveLength(1);
  });
  test('is down even when another pod answers', () => {
    const pod = { ...ready, ready: false };
    const presence = { live: [pod], seen: [{ pod: podOf(1) }], unseen: [], replaces: new Map() };
    const codes = presenceViolations(presence, { ids: new Map() }).map(({ code }) => code);
    expect(codes).toEqual(['pod-down']);
  });
  test('does not report an init container that completed, but one that failed', () => {
    const init = {
      ...container('waiting', 'Completed'),
      state: 'terminated',
      exitCode: 0,
    } as const;
    const reasonOf = (...containers: PodState['containers']) =>
      found({ ...ready, ready: false, containers }, false)[0]?.[1];
    expect(reasonOf(init, container('running', null))).toEqual(notReady('Running', null));
    expect(reasonOf(init, container('waiting', 'CrashLoopBackOff'))).toEqual(
      notReady('Running', 'CrashLoopBackOff'),
    );
    expect(reasonOf({ ...init, reason: 'Error', exitCode: 1 })).toEqual(
      notReady('Running', 'Error'),
    );
  });
  test('reports its own reason, else that of the first container that is not running', () => {
    const containers = [
      container('running', 'none of it'),
      container('waiting', 'CrashLoopBackOff'),
      container('waiting', 'another'),
    ];
    const pod = { ...ready, ready: false, containers };
    expect(found(pod, false)).toEqual([['pod-down', notReady('Running', 'CrashLoopBackOff')]]);
    const told = { ...pod, reason: 'Unschedulable' };
    expect(found(told, false)).toEqual([['pod-down', notReady('Running', 'Unschedulable')]]);
  });
});

test('reports a missing pod unless another one replaces it', () => {
  const presence = { live: [], seen: [], unseen: [], replaces: new Map([['r-9', 'r-1']]) };
  const ids = new Map([
    ['r-0', 'a'],
    ['r-1', 'b'],
  ]);
  expect(presenceViolations(presence, { ids })).toEqual([
    {
      check: 'topology-converged',
      code: 'pod-down',
      pod: 'r-0',
      violation: { kind: 'pod-missing', pod: 'r-0' },
    },
  ]);
});

describe('a server that gave no answer', () => {
  const view = (status: NodeView['status'], error: string | null = 'e'): NodeView => ({
    ...serverView(0, null),
    status,
    error,
    server: null,
  });
  const server = 'r-0';
  test.each<[string, NodeView | null, string, object]>([
    ['nobody asked it', null, 'unobserved', { kind: 'never-seen', server }],
    [
      'nobody can show it',
      view('unproven'),
      'unobserved',
      { kind: 'not-looked-at', server, error: 'e' },
    ],
    [
      'nobody understands it',
      view('unreadable'),
      'unobserved',
      { kind: 'unreadable', server, error: 'e' },
    ],
    [
      'it is out of reach',
      view('unreachable', null),
      'no-answer',
      { kind: 'unreachable', server, ready: true, error: null },
    ],
    [
      'it loads',
      view('loading'),
      'no-answer',
      { kind: 'no-answer', server, status: 'loading', error: 'e' },
    ],
  ])('%s', (_, seen, code, violation) => {
    expect(unseenViolation(server, seen, true)).toEqual({
      check: 'topology-converged',
      code,
      pod: server,
      violation,
    });
  });
});
