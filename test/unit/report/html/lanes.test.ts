import { expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import { lanesOf } from '../../../../src/report/html/chart/lanes.ts';
import { laneLabel } from '../../../../src/report/html/chart/lanes-series.ts';
import { scriptRun } from '../../checker/script.ts';
import { newIp } from '../../checker/script-plan.ts';

const span = { fromUs: 18_000_000, toUs: 60_000_000 };

test('a lane shows the role that each server reported, without gaps, to the end of the span', () => {
  const lanes = lanesOf(scriptRun().events, span);
  expect([...lanes.keys()]).toEqual([0, 1, 2, 3, 4, 5].map((index) => `redis-${index}`));
  for (const lane of lanes.values()) {
    expect(lane[0]?.fromUs).toBe(span.fromUs);
    expect(lane.at(-1)?.toUs).toBe(span.toUs);
    for (const [index, part] of lane.slice(1).entries())
      expect(part.fromUs).toBe(lane[index]?.toUs);
  }
  expect(lanes.get('redis-1')?.map(({ state }) => state)).toEqual(['master']);
  const victim = lanes.get('redis-0') ?? [];
  expect(victim[0]?.state).toBe('master');
  expect(victim.at(-1)).toMatchObject({ state: 'replica', address: `${newIp}:6379` });
});

test('a server that is no longer polled is shown as gone until its successor answers', () => {
  const events: readonly RunEvent[] = scriptRun().events.filter(
    (event) => event.kind !== 'view' || event.view.pod !== 'redis-1' || event.atUs < 20_000_000,
  );
  const uid = events.flatMap((event) =>
    event.kind === 'view' && event.view.pod === 'redis-1' ? [event.view.uid] : [],
  )[0];
  const gone: RunEvent = { kind: 'target-gone', pod: 'redis-1', uid: uid ?? '', atUs: 30_000_000 };
  const all = [...events, gone].sort((a, b) => a.atUs - b.atUs);
  const lane = lanesOf(all, span).get('redis-1') ?? [];
  expect(lane.map(({ state }) => state)).toEqual(['master', 'gone']);
  const other: RunEvent = { ...gone, uid: 'of an earlier pod' };
  const kept = [...events, other].sort((a, b) => a.atUs - b.atUs);
  expect(
    lanesOf(kept, span)
      .get('redis-1')
      ?.map(({ state }) => state),
  ).toEqual(['master']);
});

test('a Sentinel beside a server has a lane of its own, and says when it takes a master to be down', () => {
  const base = scriptRun().events;
  const template = base.find((event) => event.kind === 'view');
  if (template?.kind !== 'view') throw new Error('no view in the script');
  const sentinel = (atUs: number, flags: readonly string[]): RunEvent => ({
    ...template,
    atUs,
    view: {
      ...template.view,
      pod: 'redis-0',
      uid: 'u0/sentinel',
      address: '10.0.0.1:26379',
      kind: 'sentinel',
      status: 'ok',
      server: null,
      sentinel: { version: '7', myId: 's', masters: [{ ...watched, flags }] },
    },
  });
  const events = [...base, sentinel(20e6, ['master']), sentinel(30e6, ['master', 's_down'])];
  const lanes = lanesOf(
    events.sort((a, b) => a.atUs - b.atUs),
    span,
  );
  expect([...lanes.keys()].at(-1)).toBe('redis-0 sentinel');
  expect(lanes.get('redis-0 sentinel')?.map(({ state }) => state)).toEqual([
    'sentinel',
    'suspects',
  ]);
  expect(lanes.get('redis-0')?.[0]?.state).toBe('master');
});

const watched = {
  name: 'mymaster',
  ip: '10.0.0.1',
  port: 6379,
  configEpoch: 1,
  quorum: 2,
  downAfterMs: 5000,
  failoverTimeoutMs: 10_000,
  replicas: [],
  sentinels: [],
};

test.each([
  { names: ['redis-0', 'redis-1'], labels: ['redis-0', 'redis-1'] },
  {
    names: [
      'tickets-redis-ha-server-0 sentinel',
      'tickets-redis-ha-server-1 sentinel',
      'probe web',
    ],
    labels: ['…ha-server-0 sentinel', '…ha-server-1 sentinel', 'probe web'],
  },
  {
    names: ['shop-redis-primary-5d8f7c9b4d-x2x7k', 'shop-redis-replica-7c9b45d8fd-x2x7k'],
    labels: ['…primary-…c9b4d-x2x7k', '…replica-…5d8fd-x2x7k'],
  },
])('the labels of $names keep what tells them apart', ({ names, labels }) => {
  expect(names.map((name) => laneLabel(name, names, 21))).toEqual(labels);
});
