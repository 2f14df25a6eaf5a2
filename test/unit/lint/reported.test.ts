import { describe, expect, test } from 'vitest';
import { causes } from '../../../src/checker/causes/catalogue.ts';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { warningCatalogue } from '../../../src/checker/warnings/catalogue.ts';
import { saidBy } from '../../../src/checker/warnings/settings.ts';
import { lintRules } from '../../../src/lint/catalogue.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { lintSettings } from '../../../src/lint/reported.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import {
  type ReportedSettings,
  type SettingRuleId,
  settingRuleIds,
} from '../../../src/model/setting-rules.ts';
import { warningLink } from '../../../src/report/text/warning-text.ts';
import { reportedSettings } from '../../../src/run/profile/lint-settings.ts';
import { wasRaced } from '../../../src/run/profile/races.ts';
import { profile } from '../checker/profile/build-profile.ts';
import { evidenceOf, storedRun } from '../checker/stored/stored-run.ts';
import { objectsWith, type Parts } from './build.ts';

/** Goal: what a script hides from lint, a run finds in the settings that the servers report. */

const unseen = ['include /etc/of-the-image.conf'];
const hidden: Parts = {
  conf: unseen,
  sentinel: unseen,
  replicas: 3,
  container: { resources: { limits: { memory: '1Gi' } } },
};
const healthy: Readonly<Record<string, string>> = {
  dir: '/data',
  appendonly: 'yes',
  appendfsync: 'everysec',
  save: '',
  aclfile: '',
  maxmemory: '500000000',
  'cluster-enabled': 'no',
  'cluster-require-full-coverage': 'yes',
  'min-replicas-to-write': '1',
  quorum: '2',
  downAfterMs: '5000',
};

function reportsWith(change: typeof healthy): ReportedSettings[] {
  const { quorum = '', downAfterMs = '', ...values } = { ...healthy, ...change };
  const settings = Object.fromEntries(Object.entries(values).map(([name, one]) => [name, [one]]));
  const server = { workload: 'redis', container: 'redis', settings };
  const ofSentinel = {
    'sentinel monitor': ['main', '10.0.0.1', '6379', quorum],
    'sentinel down-after-milliseconds': ['main', downAfterMs],
  };
  return [
    { ...server, pod: 'redis-0', role: 'replica' },
    { ...server, pod: 'redis-1', role: 'master' },
    { ...server, pod: 'redis-0', role: 'sentinel', container: 'sentinel', settings: ofSentinel },
  ];
}

const found = (change: typeof healthy, parts = hidden) =>
  lintSettings(objectsWith(parts), reportsWith(change));

const breaking: Readonly<Record<SettingRuleId, typeof healthy>> = {
  'persistence-off': { appendonly: 'no' },
  'data-not-persistent': { dir: '/tmp' },
  'aof-never-synced': { appendfsync: 'no' },
  'full-coverage-required': { 'cluster-enabled': 'yes' },
  'quorum-needs-every-sentinel': { quorum: '3' },
  'slow-failure-detection': { downAfterMs: '60000' },
  'no-write-fence': { 'min-replicas-to-write': '0' },
  'masterauth-missing': { requirepass: '[the password]', masterauth: '' },
  'no-room-for-fork': { maxmemory: '1000000000' },
  'limit-without-maxmemory': { maxmemory: '0' },
  'crash-loses-data': { appendonly: 'no', save: '60 1' },
};

describe('the rules on reported settings', () => {
  test.each(Object.entries(breaking))('find %s, which lint cannot see', (id, change) => {
    expect(lintObjects(objectsWith(hidden)).findings.map((one) => one.id)).not.toContain(id);
    expect(found(change).map((one) => one.id)).toEqual([id]);
  });

  test('say nothing of healthy settings, nor of those that a server does not report', () => {
    expect(found({})).toEqual([]);
    const silent = reportsWith({}).map((one) => ({ ...one, settings: {} }));
    expect(lintSettings(objectsWith(hidden), silent)).toEqual([]);
  });

  test.each([
    ['redis-1', { masterauth: [''] }, ['masterauth-missing']],
    ['redis-0', { appendonly: ['no'] }, ['persistence-off']],
    ['redis-0', { appendonly: ['no'], 'replica-priority': ['0'] }, []],
    ['redis-1', {}, []],
  ])('judge %s with %j for each role that a failover can give it', (pod, own, ids) => {
    const login = { requirepass: '[the password]', masterauth: '[the password]' };
    const reports = reportsWith(login).map((one) =>
      one.pod === pod && one.role !== 'sentinel'
        ? { ...one, settings: { ...one.settings, ...own } }
        : one,
    );
    const findings = lintSettings(objectsWith(hidden), reports);
    expect(findings.map(({ id }) => id)).toEqual(ids);
    for (const { evidence } of findings) expect(evidence[0]).toContain(pod);
  });

  test('want no masterauth where no failover changes a role', () => {
    const reports = reportsWith(breaking['masterauth-missing']);
    const idsOf = (some) => lintSettings(objectsWith(hidden), some).map(({ id }) => id);
    expect(idsOf(reports.filter(({ role }) => role === 'master'))).toEqual([]);
  });

  test('show what the master said, and a place in the manifests', () => {
    const [finding] = found({ appendonly: 'no' });
    expect(finding?.evidence).toEqual(
      expect.arrayContaining(['redis-1 reports appendonly no', 'redis-1 reports save ""']),
    );
    expect(finding?.fix.place?.object).toBe('ConfigMap redis');
  });

  test("do not take Redis's default snapshots for a wish to persist", () => {
    const idsWith = (save) => found({ dir: '/tmp', appendonly: 'no', save }).map(({ id }) => id);
    expect(idsWith('3600 1 300 100 60 10000')).toEqual(['crash-loses-data']);
    expect(idsWith('60 1')).toEqual(['data-not-persistent', 'crash-loses-data']);
  });

  test('judge Sentinels with different timeouts by the quickest', () => {
    const reports = ['60000', '5000'].flatMap((downAfterMs) => reportsWith({ downAfterMs }));
    expect(lintSettings(objectsWith(hidden), reports)).toEqual([]);
  });

  test('leave out what lint finds itself, and what an annotation suppresses', () => {
    const conf = [...unseen, 'appendonly yes', 'appendfsync no'];
    expect(found({ appendfsync: 'no' }, { ...hidden, conf })).toEqual([]);
    const annotations = { 'redis-k8s-chaos/lint-ignore': 'no-such-rule, aof-never-synced' };
    expect(found({ appendfsync: 'no' }, { ...hidden, annotations })).toEqual([]);
  });

  test('name only rules, warnings and causes that exist', () => {
    expect(lintRules.map(({ id }) => id)).toEqual(expect.arrayContaining([...settingRuleIds]));
    const known = [...Object.keys(warningCatalogue), ...causes.map(({ id }) => id)];
    expect(known).toEqual(expect.arrayContaining(Object.values(saidBy).flat()));
    expect(warningLink('no-write-fence')).toMatch(/lint\.md#no-write-fence$/);
  });
});

describe('a recorded run', () => {
  const evidence = evidenceOf(storedRun('sentinel'));
  const faultAt = evidence.events.findIndex(({ kind }) => kind === 'fault');
  const atUs = evidence.events[faultAt]?.atUs ?? 0;
  const withEvents = (events: readonly RunEvent[], added: readonly RunEvent[]) =>
    events.toSpliced(faultAt, 0, ...added);
  const eventsOf = (change: typeof healthy) =>
    found(change).map((finding): RunEvent => ({ kind: 'setting-finding', finding, atUs }));
  const persisting = (persists: boolean) =>
    evidence.events.map((event) => (event.kind === 'snapshot' ? { ...event, persists } : event));
  const judged = (change: typeof healthy, persists = true, plan = evidence.plan) =>
    evaluate({ ...evidence, plan, events: withEvents(persisting(persists), eventsOf(change)) });
  const idsOf = ({ warnings }: ReturnType<typeof evaluate>) => warnings.map(({ id }) => id);

  test('gets a warning for a finding, and keeps its verdict and checks', () => {
    const [plain, warned] = [judged({}), judged({ appendfsync: 'no' })];
    expect(idsOf(warned)).toEqual([...idsOf(plain), 'aof-never-synced']);
    expect(warned.verdict).toBe('pass');
    expect(warned.findings).toEqual(plain.findings);
  });

  test.each([
    ['start-ignores-sentinels', 'master-delete', true],
    ['start-ignores-sentinels', 'process-pause', false],
    ['handover-without-pause', 'master-delete', true],
    ['handover-without-pause', 'process-kill', false],
    ['discovery-hides-survivor', 'master-delete', false],
    ['rollout-deletes-unready-replicas', 'rolling-restart', true],
    ['rollout-deletes-unready-replicas', 'master-delete', false],
  ] as const)('repeats %s after %s: %s', (id, name, isRepeated) => {
    const events = evidence.events.map((one) => (one.kind === 'fault' ? { ...one, name } : one));
    expect(wasRaced(id, events)).toBe(isRepeated);
  });

  test('finds a start that ignores the Sentinels, but does not guess at a hidden one', () => {
    const plain = { replicas: 3, sentinel: ['sentinel monitor main 10.0.0.1 6379 2'] };
    expect(found({}, plain).map(({ id }) => id)).toContain('start-ignores-sentinels');
    expect(found({})).toEqual([]);
  });

  test('does not get what another warning says', () => {
    expect(idsOf(judged({ appendonly: 'no' }))).toContain('persistence-off');
    const ids = idsOf(judged({ appendonly: 'no' }, false));
    expect(ids).toContain('master-without-persistence');
    expect(ids).not.toContain('persistence-off');
  });

  test('is not warned of a loss that --loss any allows', () => {
    const plan = { ...evidence.plan, assert: { ...evidence.plan.assert, loss: 'any' as const } };
    const ids = idsOf(judged({ appendonly: 'no', maxmemory: '0' }, true, plan));
    expect(ids).toContain('limit-without-maxmemory');
    expect(ids).not.toContain('persistence-off');
  });

  test('gives the settings from before its first fault', () => {
    const profiles = [
      profile('redis-0', { master: true }),
      profile('redis-0', { stage: 'after', settings: { maxmemory: '1' } }),
      profile('redis-0', { faultId: 'f2', settings: { maxmemory: '2' } }),
    ].map((event) => ({ ...event, atUs }));
    const events = evidence.events.filter(({ kind }) => kind !== 'server-profile');
    const reports = reportedSettings(withEvents(events, profiles), {
      redisPorts: new Map([['redis', 6379]]),
      sentinelPorts: new Map([['sentinel', 26_379]]),
    });
    expect(reports.map(({ role }) => role)).toEqual(['master', 'sentinel', 'sentinel', 'sentinel']);
    expect(reports[0]).toMatchObject({ workload: 'redis', settings: { maxmemory: ['0'] } });
    expect(reports[1]?.settings['sentinel monitor']?.[3]).toBe('2');
  });
});

describe('two Sentinels with a quorum of 2', () => {
  const id = 'quorum-needs-every-sentinel';
  const pair = { sentinel: ['sentinel monitor main redis-0.redis 6379 2'], replicas: 2 };

  test('are an error that the run repeats', () => {
    const found = lintSettings(objectsWith(pair), reportsWith(healthy));
    expect(found.find((one) => one.id === id)).toMatchObject({ id });
    expect(found.find((one) => one.id === id)?.isLinted).toBeUndefined();
  });

  test.each([
    [{}, 'master-delete'],
    [{ lifecycle: { preStop: { exec: { command: ['/hand-over.sh'] } } } }, 'blackhole'],
  ])('with %j are confirmed by %s', (container, fault) => {
    const { findings } = lintObjects(objectsWith({ ...pair, container }));
    expect(findings.find((one) => one.id === id)?.confirm).toContain(`--fault ${fault}`);
  });
});
