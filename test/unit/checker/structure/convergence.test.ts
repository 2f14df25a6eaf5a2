import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { ClusterNode, ServerView } from '../../../../src/model/view.ts';
import { after, check, failedChecks, isSelf, judge, nodes } from '../judging.ts';
import { type ScriptOptions, scriptRun } from '../script.ts';
import { podState } from '../script-cluster.ts';
import { idOf, ipOf, newIp } from '../script-plan.ts';

describe('topology-converged', () => {
  test('fails when one pod lists the same address for every node', () => {
    const evaluation = judge({
      view: (pod, ms, server) =>
        pod === 'redis-0' && ms > after
          ? nodes(server, (node) => ({ ...node, ip: newIp }))
          : server,
    });
    expect(failedChecks(evaluation)).toEqual(['topology-converged']);
    expect(check(evaluation, 'topology-converged').cause?.id).toBe('all-addresses-rewritten');
  });

  test('fails when a peer keeps the old address, also as a prefix of the right one', () => {
    for (const ip of [ipOf(0), newIp.slice(0, -1)]) {
      const evaluation = judge({
        view: (pod, ms, server) =>
          pod === 'redis-5' && ms > after
            ? nodes(server, (node) => (node.id === idOf(0) ? { ...node, ip } : node))
            : server,
      });
      expect(failedChecks(evaluation)).toEqual(['topology-converged']);
    }
  });

  test.each(['fail', 'fail?', 'handshake', 'noaddr'])(
    'fails while a line is flagged %s',
    (flag) => {
      const evaluation = judge({
        view: (pod, ms, server) =>
          pod === 'redis-2' && ms > after
            ? nodes(server, (node) =>
                node.id === idOf(4) ? { ...node, flags: [...node.flags, flag] } : node,
              )
            : server,
      });
      expect(failedChecks(evaluation)).toContain('topology-converged');
    },
  );

  test('fails when two pods disagree on who is master', () => {
    const evaluation = judge({
      view: (pod, ms, server) =>
        pod === 'redis-4' && ms > after
          ? nodes(server, (node) =>
              node.id === idOf(2)
                ? { ...node, flags: ['slave'], masterId: idOf(5), slots: [] }
                : node,
            )
          : server,
    });
    expect(check(evaluation, 'topology-converged').observed).toContain(
      'the pods disagree on redis-2',
    );
  });

  test('unreachable is not wrong: fails only because Kubernetes calls the pod ready', () => {
    const lost = {
      view: (pod: string, ms: number, server: ServerView) =>
        pod === 'redis-4' && ms > after ? null : server,
      endMs: 110_000,
    };
    const evaluation = judge(lost);
    expect(check(evaluation, 'topology-converged')).toMatchObject({ verdict: 'fail' });
    expect(check(evaluation, 'topology-converged').observed).toContain(
      'the observer cannot reach redis-4, which Kubernetes reports as ready',
    );
    expect(check(evaluation, 'identity-kept').verdict).toBe('inconclusive');
  });

  test.each([
    ['connect-timeout', 'inconclusive'],
    ['EHOSTUNREACH', 'inconclusive'],
    ['ENETUNREACH', 'inconclusive'],
    ['ECONNREFUSED', 'fail'],
    ['timeout', 'fail'],
  ])('a ready pod that only the observer misses, with %s: %s', (error, verdict) => {
    const lost = scriptRun({
      view: (pod, ms, server) => (pod === 'redis-4' && ms > after ? null : server),
      endMs: 110_000,
    });
    const events = lost.events.map((event) =>
      event.kind === 'view' && event.view.pod === 'redis-4' && event.view.status === 'unreachable'
        ? { ...event, view: { ...event.view, error } }
        : event,
    );
    const found = check(evaluate({ ...lost, events }), 'topology-converged');
    expect(found.verdict).toBe(verdict);
    expect(found.observed).toContain(
      `cannot reach redis-4, which Kubernetes reports as ready: ${error}`,
    );
  });

  test('inconclusive when the observer reaches no pod', () => {
    const evaluation = judge({
      view: (_, ms, server) => (ms > after ? null : server),
      endMs: 110_000,
    });
    expect(check(evaluation, 'topology-converged')).toMatchObject({ verdict: 'inconclusive' });
    expect(check(evaluation, 'topology-converged').observed).toContain('could reach no pod at all');
    expect(evaluation.verdict).not.toBe('pass');
  });

  test('wrong for 20 s and right then passes; right for too short is inconclusive', () => {
    const wrongUntil = (untilMs: number): ScriptOptions => ({
      endMs: 60_000,
      view: (pod, ms, server) =>
        pod === 'redis-1' && ms > after && ms < untilMs
          ? nodes(server, (node) => (node.id === idOf(0) ? { ...node, ip: ipOf(0) } : node))
          : server,
    });
    expect(judge(wrongUntil(48_000)).verdict).toBe('pass');
    expect(check(judge(wrongUntil(52_000)), 'topology-converged').verdict).toBe('inconclusive');
  });

  describe('a relapse after a stable recovery', () => {
    /** Wrong (or out of sight) from `fromMs` to `untilMs`; views come once a second. */
    const relapse = (
      fromMs: number,
      untilMs: number,
      wrong: (server: ServerView) => ServerView | null = (server) => ({
        ...server,
        nodes: server.nodes.map((node) => (node.id === idOf(0) ? { ...node, ip: ipOf(0) } : node)),
      }),
      endMs = 80_000,
    ) =>
      check(
        judge({
          endMs,
          view: (pod, ms, server) =>
            pod === 'redis-1' && ms > fromMs && ms < untilMs ? wrong(server) : server,
        }),
        'topology-converged',
      );

    test('of a node timeout or more fails, also when it passes again for long', () => {
      const finding = relapse(50_000, 55_900);
      expect(finding.verdict).toBe('fail');
      expect(finding.observed).toContain('then unhealthy for 6.0s from 50.001 s on, healthy again');
      expect(finding.evidence.join()).toContain('redis-1 has redis-0');
    });
    test('of two to four seconds is inconclusive: neither healthy nor surely broken', () => {
      expect(relapse(50_000, 51_900).verdict).toBe('inconclusive');
      expect(relapse(50_000, 53_900).verdict).toBe('inconclusive');
    });
    test('of one second passes with a note when the recovery after it lasts', () => {
      const finding = relapse(50_000, 50_900);
      expect(finding).toMatchObject({ verdict: 'pass' });
      expect(finding.note).toContain('then unhealthy for 1.0s from 50.001 s on');
      expect(relapse(50_000, 50_900, undefined, 59_000).verdict).toBe('inconclusive');
    });
    test('counts all relapses together: a flapping cluster does not pass', () => {
      const flapping = check(
        judge({
          endMs: 90_000,
          view: (pod, ms, server) =>
            pod === 'redis-1' && ms > 50_000 && ms < 70_000 && ms % 3000 < 1000
              ? nodes(server, (node) => (node.id === idOf(0) ? { ...node, ip: ipOf(0) } : node))
              : server,
        }),
        'topology-converged',
      );
      expect(flapping.verdict).toBe('fail');
    });
    test('out of sight for 2 s passes, for 3 s is inconclusive, and is never a failure', () => {
      const unseen = () => null;
      expect(relapse(50_000, 51_900, unseen).verdict).toBe('pass');
      expect(relapse(50_000, 52_900, unseen).verdict).toBe('inconclusive');
      expect(relapse(50_000, 58_900, unseen).verdict).toBe('inconclusive');
    });
    const readiness = (fromMs: number, untilMs: number) =>
      check(
        judge({
          endMs: 80_000,
          events: (events) => {
            const told = (atMs: number, ready: boolean): RunEvent => ({
              atUs: atMs * 1000,
              kind: 'pod',
              part: 'redis',
              pod: { ...podState(1, newIp), ready },
            });
            const changed = [...events, told(fromMs, false), told(untilMs, true)];
            return changed.sort((a, b) => a.atUs - b.atUs);
          },
        }),
        'topology-converged',
      );
    test('a probe of the kubelet that is late is none: the pod answers and agrees', () => {
      expect(readiness(60_000, 69_000).verdict).toBe('pass');
    });
    test('a pod that answers but never gets ready fails', () => {
      expect(readiness(30_000, 200_000).verdict).toBe('fail');
    });
    test('at the end: fails from a node timeout on, inconclusive before', () => {
      expect(relapse(73_000, 99_000).verdict).toBe('fail');
      expect(relapse(77_000, 99_000).verdict).toBe('inconclusive');
    });
  });

  test('a pod that drains for a minute before it goes is not late when it is back soon after', () => {
    const late = { hold: 'none', backMs: 90_000, endMs: 130_000 } as const;
    expect(check(judge(late), 'topology-converged').verdict).toBe('fail');
    const drained = judge({
      ...late,
      events: (events) =>
        events
          .map((event) =>
            event.kind === 'fault' && event.stage === 'landed' ? { ...event, atUs: 85e6 } : event,
          )
          .toSorted((a, b) => a.atUs - b.atUs),
    });
    expect(check(drained, 'topology-converged').verdict).toBe('pass');
  });

  test('recovery after the deadline fails', () => {
    const evaluation = judge({
      endMs: 120_000,
      view: (pod, ms, server) =>
        pod === 'redis-1' && ms > after && ms < 95_000
          ? nodes(server, (node) => (node.id === idOf(0) ? { ...node, ip: ipOf(0) } : node))
          : server,
    });
    expect(check(evaluation, 'topology-converged')).toMatchObject({ verdict: 'fail' });
    expect(check(evaluation, 'topology-converged').observed).toContain('healthy only');
  });

  test('uses --green-within as the deadline', () => {
    const within = (greenWithinMs: number) =>
      judge({
        endMs: 60_000,
        plan: (plan) => ({ ...plan, assert: { ...plan.assert, greenWithinMs } }),
        view: (pod, ms, server) =>
          pod === 'redis-1' && ms > after && ms < 45_000
            ? nodes(server, (node) => (node.id === idOf(0) ? { ...node, ip: ipOf(0) } : node))
            : server,
      });
    expect(within(20_000).verdict).toBe('pass');
    expect(failedChecks(within(10_000))).toEqual(['topology-converged']);
    expect(check(within(10_000), 'topology-converged').observed).toContain('healthy only');
  });

  describe('a pod that is back 80 s after the release', () => {
    const slow = { releasedMs: 28_000, backMs: 108_000, endMs: 180_000 };
    const allowed = (podMs: number) =>
      judge({
        ...slow,
        events: (events) => [
          { atUs: 0, kind: 'allowance', podMs, allMs: 6 * podMs, ordered: true },
          ...events,
        ],
      });
    test('is late, unless its manifest allows one pod that much more than a minute', () => {
      for (const late of [judge(slow), allowed(15_000)]) {
        expect(late.verdict).toBe('fail');
        expect(check(late, 'topology-converged').observed).toContain('healthy only');
      }
      expect(allowed(25_000).verdict).toBe('pass');
    });
    test('is in time where the node timeout is long', () => {
      const patient = judge({
        ...slow,
        plan: (plan) => ({ ...plan, setup: { ...plan.setup, nodeTimeoutMs: 30_000 } }),
      });
      expect(check(patient, 'topology-converged').verdict).toBe('pass');
      expect(failedChecks(patient)).toEqual([]);
    });
  });
});

describe('slots-covered', () => {
  test('fails when two masters claim the same slots', () => {
    const evaluation = judge({
      view: (pod, ms, server) =>
        pod === 'redis-0' && ms > after
          ? nodes(server, (node) =>
              isSelf(node)
                ? { ...node, flags: ['myself', 'master'], masterId: null, slots: ['0-5460'] }
                : node,
            )
          : server,
    });
    expect(check(evaluation, 'slots-covered').observed).toContain(
      'redis-0 and redis-3 both claim the slots 0-5460',
    );
    expect(check(evaluation, 'slots-covered').cause?.id).toBe('split-brain');
  });

  test('fails when a slot has no owner on one pod', () => {
    const evaluation = judge({
      view: (pod, ms, server) =>
        pod === 'redis-4' && ms > after
          ? {
              ...server,
              slots: server.slots.map((range) =>
                range.from === 0 ? { ...range, from: 1 } : range,
              ),
            }
          : server,
    });
    expect(failedChecks(evaluation)).toEqual(['slots-covered']);
    expect(check(evaluation, 'slots-covered').observed).toContain(
      'redis-4 has no owner for the slots 0',
    );
  });
});

describe('replication-restored', () => {
  const replica = (change: Partial<ServerView['replication']>): ScriptOptions => ({
    view: (pod, ms, server) =>
      pod === 'redis-0' && ms > after
        ? { ...server, replication: { ...server.replication, ...change } }
        : server,
    endMs: 110_000,
  });
  test('fails when a replica connects to the old address, though CLUSTER NODES is right', () => {
    const evaluation = judge(replica({ masterHost: '10.0.0.99' }));
    expect(failedChecks(evaluation)).toEqual(['replication-restored']);
    expect(check(evaluation, 'replication-restored').cause?.id).toBe(
      'replica-has-old-master-address',
    );
  });
  test('fails when the link never comes up', () => {
    const evaluation = judge(replica({ masterLink: 'down' }));
    expect(failedChecks(evaluation)).toEqual(['replication-restored']);
    expect(check(evaluation, 'replication-restored').cause?.id).toBe('replica-cannot-sync');
  });
  test('a replica that moved to another master is drift: it passes with a note, and the mode says so', () => {
    const moved = (node: ClusterNode) =>
      node.id === idOf(0) ? { ...node, masterId: idOf(1) } : node;
    const evaluation = judge({
      view: (pod, ms, server) => {
        if (ms <= after) return server;
        const told = {
          ...nodes(nodes(server, moved), (node) =>
            node.id === idOf(4) ? { ...node, masterId: idOf(3) } : node,
          ),
        };
        const replicas = server.slots.flatMap((range) => range.nodes);
        const swapped = [idOf(0), idOf(4)];
        const slots = server.slots.map((range) => ({
          ...range,
          nodes: range.nodes.map((node) => {
            const other = swapped[1 - swapped.indexOf(node.id)];
            return (swapped.includes(node.id) && replicas.find(({ id }) => id === other)) || node;
          }),
        }));
        const host =
          pod === 'redis-0' ? ipOf(1) : pod === 'redis-4' ? ipOf(3) : server.replication.masterHost;
        return { ...told, slots, replication: { ...server.replication, masterHost: host } };
      },
    });
    expect(failedChecks(evaluation)).toEqual([]);
    expect(evaluation.faults[0]?.mode).toBe('drifted');
    expect(check(evaluation, 'replication-restored').note).toContain('moved to another master');
  });
});
