import { expect, test } from 'vitest';
import { runDrillJob } from '../../../../src/run/fault/drill-job.ts';
import { provokeRewrite } from '../../../../src/run/fault/drill-rewrite.ts';
import { podState } from '../../checker/script-cluster.ts';

/** `percentages` are the server's answers in turn; null is a denied command. */
async function provoked({
  info = 'aof_enabled:1',
  percentages = ['100', '100'],
  says = 'started',
}) {
  let isAsked = false;
  const answer = ([command]) => {
    if (command === 'INFO') return { ok: true, reply: `# Persistence\r\n${info}\r\n` };
    isAsked ||= command === 'BGREWRITEAOF';
    const value = command === 'CONFIG' ? percentages.shift() : says;
    return { ok: value !== null, reply: command === 'CONFIG' ? ['name', value] : value };
  };
  const result = await provokeRewrite({ askAll: async (_, argvs) => argvs.map(answer) }, 'server');
  return [result, isAsked];
}

test.each([
  [{}, 'started', true],
  [{ percentages: ['0'] }, 'none', false],
  [{ percentages: [null] }, 'none', false],
  [{ info: 'aof_enabled:0' }, 'none', false],
  [{ info: 'aof_enabled:1\r\nrdb_bgsave_in_progress:1' }, 'none', false],
  [{ says: null }, 'none', true],
  [{ percentages: ['100', '0'] }, 'late', true],
  [{ says: 'Background append only file rewriting scheduled' }, 'late', true],
])('the rewrite of a server with %j is %s', async (server, result, isAsked) => {
  expect(await provoked(server)).toEqual([result, isAsked]);
});

test.each([
  ['100', 1, 1],
  ['0', 2, undefined],
])('a backup that has set the percentage to %s runs %i times', async (after, runs, rewrites) => {
  const [events, jobs] = [[], []];
  const pod = podState(0, '10.0.0.1');
  const status = { conditions: [{ type: 'Complete', status: 'True' }] };
  const backup = { kind: 'CronJob', metadata: { name: 'backup' }, spec: { schedule: '@daily' } };
  const askAll = async (_, [[command]]) => [
    { ok: true, reply: command === 'INFO' ? '# Persistence\r\naof_enabled:1\r\n' : 'started' },
    { ok: true, reply: ['name', command === 'INFO' ? '100' : after] },
  ];
  const world = { pods: new Map([[pod.uid, { pod, part: 'redis' }]]) };
  const context = {
    plan: {
      faults: { backup: 'backup', steps: [{ fault: 'all-delete-with-claims' }] },
      assert: {},
    },
    setup: { objects: [backup], redisPorts: new Map([['redis', 6379]]) },
    provider: { apply: async ([job]) => jobs.push({ ...job, status }), list: async () => jobs },
    observer: { askAll },
    recorder: { world, nowUs: () => 0, record: (event) => events.push(event) },
    progress: { say: () => {} },
    clock: { sleep: async () => {} },
  };
  expect(await runDrillJob(context, 'backup', { number: 1, faultId: 'f1' })).toBe(true);
  expect(new Set(jobs.map(({ metadata }) => metadata.name)).size).toBe(runs);
  expect(events.map((event) => event.rewrites)).toEqual([rewrites]);
});
