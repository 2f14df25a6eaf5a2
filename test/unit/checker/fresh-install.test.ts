import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { worldAt } from '../../../src/checker/run-index.ts';
import {
  masterServiceFinding,
  settingsFinding,
} from '../../../src/checker/structure/fresh-install.ts';
import { freshInstall } from '../../../src/checker/upgrade-facts.ts';
import { compareSettings, type SettingSides } from '../../../src/expectations/kept-settings.ts';
import { untestedHookRemarks } from '../../../src/kube/helm/chart-hooks.ts';
import { type ServerSettings, secretValues } from '../../../src/model/event/settings.ts';
import type { EventBody, RunEvent } from '../../../src/model/event.ts';
import { remarkTexts } from '../../../src/model/remark.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { scriptRun } from './script.ts';
import { at, indexedFault, runIndexOf } from './small-index.ts';

/** Each side has one value for each pod, separated by commas. The first pod is the master. */
function sidesOf(name: string, base: string, upgraded: string, fresh: string): SettingSides {
  const servers = (values: string): ServerSettings[] =>
    values.split(',').map((value, index) => ({
      pod: `kv-${index}`,
      workload: 'kv',
      role: index === 0 ? 'master' : 'replica',
      configFile: '/data/redis.conf',
      settings: { port: '6379', [name]: value },
    }));
  return { base: servers(base), upgraded: servers(upgraded), fresh: servers(fresh) };
}

const { current, replaced, other } = secretValues;

test.each([
  ['an old value', 'hz', '1,1', '1,1', '2,2', ['kv-0', 'kv-1']],
  ['an old value beside a new pod', 'hz', '1', '1,2', '2,2', ['kv-0']],
  ['an old value of one role', 'hz', '1,2,2', '1,2,2', '1,3,3', ['kv-1', 'kv-2']],
  ['an old password', 'masterauth', replaced, replaced, current, ['kv-0']],
  ['a secret that is still missing', 'masterauth', '', '', other, ['kv-0']],
  ['a value that arrived', 'hz', '1', '2', '2', []],
  ['values that moved with the roles', 'hz', '1,2,2', '2,1,2', '1,2,2', []],
  ['unchanged values of each pod', 'hz', '1,2,3', '1,2,3', '1,2,3', []],
  ['an address', 'replica-announce-ip', 'a', 'a', 'b', []],
  ['an address in a file name', 'logfile', '10.0.0.1.log', '10.0.0.1.log', '10.0.0.2.log', []],
  ['a value that only one run hides', 'masteruser', other, other, 'app', []],
])('the pods that keep a setting, for %s', (_, name, base, upgraded, fresh, pods) => {
  const { kept, undecided } = compareSettings(sidesOf(name, base, upgraded, fresh));
  expect(kept.map(({ server }) => server.pod)).toEqual(pods);
  expect(undecided).toEqual([]);
});

describe('settings-applied', () => {
  const arrived = sidesOf('hz', '10', '20', '20');

  function judge(
    { base, upgraded, fresh }: SettingSides,
    hasFreshRun = true,
    untried: string[] = [],
  ) {
    const evidence = scriptRun();
    const resize = { addedServers: [], addedSentinels: [], removed: [] };
    const added: EventBody[] = [
      {
        kind: 'rollout',
        faultId: 'f1',
        refusal: null,
        changes: [],
        restarted: [],
        resize,
        newPassword: false,
      },
      { kind: 'server-settings', stage: 'installed', servers: base },
      { kind: 'server-settings', stage: 'upgraded', servers: upgraded, untried },
    ];
    if (hasFreshRun) added.push({ kind: 'fresh-install', servers: fresh, routes: [] });
    const events = [...evidence.events, ...added.map((body) => at(20_000, body))];
    const { verdict, findings, warnings } = evaluate({ ...evidence, events });
    return {
      verdict,
      finding: findings.find(({ id }) => id === 'settings-applied'),
      warning: warnings.find(({ id }) => id === 'settings-not-compared')?.message,
    };
  }

  const unread = (isRefused: boolean): SettingSides => ({
    ...arrived,
    upgraded: arrived.upgraded.map((one) => ({
      ...one,
      settings: {},
      unread: { answer: 'no CONFIG', isRefused },
    })),
  });

  test('fails with the setting, both values and the file, but only beside a fresh install', () => {
    const sides = sidesOf('hz', '10', '10', '20');
    const { verdict, finding } = judge(sides);
    expect(verdict).toBe('fail');
    expect(finding?.observed).toMatch(/kv-0, hz is still 10 .* 20 .*\/data\/redis\.conf/);
    expect(finding?.cause?.id).toBe('setting-kept-from-base');
    expect(judge(sides, false)).toEqual({ verdict: 'pass' });
  });

  test('passes when the value arrived', () => {
    expect(judge(arrived)).toMatchObject({ finding: { verdict: 'pass' }, warning: undefined });
  });

  test.each([
    ['no CONFIG', unread(true)],
    ['no settings were read on the fresh install', { ...arrived, fresh: [] }],
  ])('warns in place of a pass: %s', (text, sides) => {
    expect(judge(sides)).toEqual({ verdict: 'pass', warning: expect.stringContaining(text) });
  });

  test('warns of a value that each pod may draw', () => {
    expect(judge(sidesOf('hz', '1,2,3', '1,2,3', '4,5,6'))).toMatchObject({
      verdict: 'pass',
      warning: expect.stringContaining('may be drawn'),
    });
  });

  test('only warns of an old value if the run left out a hook of the upgrade', () => {
    const hook = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'conf', annotations: { 'helm.sh/hook': 'pre-upgrade' } },
    };
    const untried = remarkTexts(untestedHookRemarks([hook], []));
    expect(judge(sidesOf('hz', '10', '10', '20'), true, untried)).toEqual({
      verdict: 'pass',
      warning: expect.stringMatching(/hz is still 10 .*ConfigMap conf/),
    });
    expect(judge(arrived, true, untried).finding?.verdict).toBe('pass');
  });

  test('is inconclusive when a server did not answer', () => {
    expect(judge(unread(false)).verdict).toBe('inconclusive');
  });

  const operator = (change) => ({ rollout: { operator: { end: 'ended', ...change } } });
  test.each([
    ['fails for an old value', {}, 'setting-kept'],
    [
      'fails although a hook failed later',
      { more: [{ kind: 'rollout', refusal: 'no' }] },
      'setting-kept',
    ],
    ['blames an operator that has finished', operator({}), 'change-ignored'],
    ['is absent if the operator stalled', operator({ end: 'stalled' }), null],
    ['is absent if the operator left the pod', operator({ outdated: ['kv-0'] }), null],
    ['is absent if the change was refused', { rollout: { refusal: 'no' } }, null],
    ['is absent if the rollout missed a pod', { reached: ['a'] }, null],
    ['is absent for a server that never recovered', { sides: unread(false) }, null],
    [
      "passes a third value, which is not the base's",
      { sides: sidesOf('hz', '1', '3', '2') },
      'pass',
    ],
  ])(
    '%s',
    (_, {
      rollout,
      more = [],
      reached = ['a', 'b'],
      sides = sidesOf('hz', '1', '1', '2'),
    }, result) => {
      const events = [
        { kind: 'fresh-install', servers: sides.fresh },
        { kind: 'server-settings', stage: 'installed', servers: sides.base },
        { kind: 'rollout', faultId: 'f1', refusal: null, ...rollout },
        ...more,
        { kind: 'server-settings', stage: 'upgraded', servers: sides.upgraded },
      ];
      const targets = [{ uid: 'a' }, { uid: 'b' }];
      const faults = [indexedFault({ targets, confirmed: new Set(reached) })];
      const finding = settingsFinding({ events, faults }, false);
      expect(finding && (finding.symptoms?.[0].kind ?? finding.verdict)).toBe(result);
    },
  );
});

describe('service-keeps-master', () => {
  /** The app names each of these Services. A pod's name is also its role and its address. */
  function eventsOf(services: Readonly<Record<string, readonly string[]>>): RunEvent[] {
    const clients = Object.keys(services).map((service) => ({
      workload: 'Deployment/web',
      service,
    }));
    return [
      ...['master', 'slave'].flatMap((name) => [
        { kind: 'pod', part: 'redis', pod: { name, uid: name, ips: [name], ready: true } },
        { kind: 'view', view: { uid: name, server: { replication: { role: name } } } },
      ]),
      ...Object.entries(services).map(([service, addresses]) => ({
        kind: 'endpoint',
        service,
        addresses,
      })),
      { kind: 'service-clients', clients },
      { kind: 'server-settings', stage: 'installed', servers: [] },
    ].map((body: object) => at(0, body as EventBody));
  }
  const [master, all] = [['master'], ['master', 'slave']];

  test.each([
    ['gains a replica', master, { kv: all }, 'fail'],
    ['moves to a replica', master, { kv: ['slave'] }, 'fail'],
    ['keeps the master alone', master, { kv: master }, 'pass'],
    ["gains a replica beside the master's own Service", master, { kv: all, rw: master }, 'pass'],
    ['had replicas in the base', all, { kv: all }, undefined],
    ['led nowhere in the base', [], { kv: all }, undefined],
    ['leads nowhere now', master, { kv: [] }, undefined],
    ['gains a replica beside an empty Service', master, { kv: all, rw: [] }, 'fail'],
    ['gains a replica in a cluster', master, { kv: all }, undefined, 'cluster'],
  ])('a Service that %s', (_, kv, fresh, verdict, topology = 'sentinel') => {
    const finding = masterServiceFinding({
      ...runIndexOf([at(0, freshInstall(eventsOf(fresh)))]),
      topology: topologyOf(topology),
      faults: [indexedFault({ before: worldAt(eventsOf({ kv }), 0) }), indexedFault({ id: 'f2' })],
    });
    expect(finding?.verdict).toBe(verdict);
    expect(finding?.faultId).toBe(verdict && 'f2');
    expect(finding?.symptoms !== undefined).toBe(verdict === 'fail');
  });

  const workload = 'Deployment/web';
  const connected = (role, ...counts) => ({
    kind: 'connections-before',
    servers: counts.map((pods) => ({ role, workloads: [{ workload, pods }] })),
  });
  test.each([
    ['asks one Sentinel is exempt', connected('sentinel', 0, 1), 0],
    ['asks no Sentinel counts', connected('sentinel', 0, 0), 1],
    ['connects to the master counts', connected('master', 1), 1],
    [
      'has the annotation is exempt',
      { kind: 'routes', clients: [{ workload, reason: 'reads' }] },
      0,
    ],
    ['lacks the annotation counts', { kind: 'routes', clients: [{ workload }] }, 1],
  ])('a client that %s', (_, event, count) => {
    expect(freshInstall([...eventsOf({ kv: all }), at(0, event)]).routes).toHaveLength(count);
  });
});
