import { expect, test } from 'vitest';
import { everyAdvice } from '../../../../src/checker/advice-catalogue.ts';
import type { CauseId } from '../../../../src/checker/causes/catalogue.ts';
import { type FixContext, fixOf } from '../../../../src/checker/fixes/fix.ts';
import type { Anchor, AnchoredPlace } from '../../../../src/model/event/places.ts';
import { adviceOf, explained, failed } from '../causes/build-context.ts';
import { ipOf } from '../script-plan.ts';

const plain: FixContext = {
  hasPassword: false,
  hasJobs: false,
  topologyVariant: null,
  places: [],
  victimWorkloads: [],
};
const at = (anchor: Anchor, workload: string, line: number): AnchoredPlace => ({
  anchor,
  workload,
  place: { object: 'ConfigMap redis', file: 'redis.yaml', line },
});
const lineOf = (id: CauseId, change: Partial<FixContext>) =>
  fixOf(adviceOf(id), { ...plain, ...change }).place?.line;

test('evidence without places gives the fix without one', () => {
  expect(fixOf(adviceOf('replica-priority-zero'), plain)).toEqual({
    summary: 'Give at least one replica a replica-priority above 0',
    snippet: { language: 'redis.conf', text: 'replica-priority 100' },
  });
});

test('the line of a setting wins over its file, also when two workloads share it', () => {
  const places = ['a', 'b'].flatMap((name) => [
    at('server-config', name, 5),
    at('setting replica-priority', name, 9),
  ]);
  expect(lineOf('replica-priority-zero', { places })).toBe(9);
});

test('of two different lines neither is named, not even that of the victim', () => {
  const places = [
    at('setting replica-priority', 'a', 9),
    at('setting replica-priority', 'b', 19),
    at('server-config', 'a', 5),
    at('server-config', 'b', 5),
  ];
  expect(lineOf('replica-priority-zero', { places, victimWorkloads: ['a'] })).toBe(5);
});

test("a defect that shows in the victim is placed in the victim's workload", () => {
  const places = [at('server-workload', 'a', 1), at('server-workload', 'b', 50)];
  expect(lineOf('nodes-conf-lost', { places, victimWorkloads: ['b'] })).toBe(50);
  expect(lineOf('nodes-conf-lost', { places })).toBeUndefined();
});

test('the snippet fits the topology and the password', () => {
  const textOf = (id: CauseId, change: Partial<FixContext>) =>
    fixOf(adviceOf(id), { ...plain, ...change }).snippet?.text;
  expect(textOf('slow-failure-detection', { topologyVariant: 'inCluster' })).toContain(
    'cluster-node-timeout',
  );
  expect(
    textOf('slow-failure-detection', { topologyVariant: 'withSentinels', hasPassword: true }),
  ).toContain('down-after-milliseconds');
  expect(textOf('replica-cannot-sync', { hasPassword: true })).toContain('masterauth');
  expect(textOf('replica-cannot-sync', {})).not.toContain('masterauth');
});

test.each(['--probe', '--only-redis', '--data', '--beside'] as const)(
  'advice suggests %s only to a run without it',
  (flag) => {
    const suggesting = everyAdvice.filter(({ ifGiven }) => ifGiven?.flag === flag);
    expect(suggesting).not.toEqual([]);
    for (const advice of suggesting) {
      expect(fixOf(advice, plain).summary).toContain(`${flag} `);
      expect(fixOf(advice, { ...plain, given: { [flag]: true } }).summary).not.toContain(
        `${flag} `,
      );
    }
  },
);

test('an old address names the command that should have replaced it, if there is one', () => {
  const violations = [
    { kind: 'own-address', pod: 'redis-0', own: `${ipOf(0)}:6379`, right: '10.0.9.9:6379' },
  ] as const;
  const textWith = (...places: AnchoredPlace[]) =>
    explained(failed('ip-rewrite'), { violations, places, victimWorkloads: ['a'] }).explanation;
  expect(textWith(at('address-rewrite', 'a', 7))).toContain('The command at redis.yaml:7');
  expect(textWith(at('address-rewrite', 'b', 7))).not.toContain('The command');
});

test("a worker's fix is at its workload, and a subscriber's only if one workload used Redis", () => {
  const places = [at('app-workload', 'web', 1), at('other-workload', 'worker', 50)];
  const workload = 'Deployment/worker';
  const still = failed('work-resumes', { kind: 'work-stood-still', workload, role: 'worker' });
  expect(explained(still, { places, findings: [still] }).fix?.place?.line).toBe(50);
  const gone = failed('app-consumers-resume', {
    kind: 'consumer-stopped',
    consumer: 'subscription',
  });
  const lineWith = (...libraryUsers: { workload: string }[]) =>
    explained(gone, { places, libraryUsers }).fix?.place?.line;
  expect(lineWith({ workload })).toBe(50);
  expect(lineWith({ workload }, { workload: 'Deployment/web' })).toBeUndefined();
});
