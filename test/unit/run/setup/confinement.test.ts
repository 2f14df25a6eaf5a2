import { expect, test } from 'vitest';
import { ownAddressesOf } from '../../../../src/kube/own-addresses.ts';
import { isConfinedByPolicy, keepingConfinement } from '../../../../src/model/provider-traits.ts';
import { formatPlan } from '../../../../src/plan/format.ts';
import { withGuardsOf } from '../../../../src/plan/resolve.ts';
import {
  confine,
  confinementGaps,
  gapWarnings,
  refuseGaps,
} from '../../../../src/run/setup/confinement.ts';
import { installOnly, planFrom } from '../../../../src/source/plan-from.ts';

const { signal } = new AbortController();
const object = (kind, spec, metadata = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'store', ...metadata },
  spec,
});
const onHost = object('Pod', { hostNetwork: true });
const remote = object('PersistentVolume', { capacity: {}, csi: {} });
const declared = async (values, objects = [], steps = null) => ({
  plan: await planFrom(null, { values: { manifests: 'k8s', ...values }, origins: {} }, 'kind'),
  setup: { objects },
  steps,
});

test.each([
  { backup: 'b' },
  { restore: 'r' },
  { restoreLossMs: 1000 },
  { fault: 'all-delete-with-claims' },
])('a drill with %j passes its guards on to an install', async (values) => {
  const drill = await declared({ ...values, confine: false }, [onHost]);
  const plan = await installOnly(drill.plan);
  expect([plan.provider.confine, plan.setup.drill]).toEqual([true, drill.plan.setup.drill]);
  await expect(refuseGaps({ ...drill, plan }, signal)).rejects.toThrow('a restore drill');
});

test("the replay of a derived run holds the drill's Jobs", async () => {
  const { plan } = await declared({ backup: 'b', restore: 'r' });
  expect(formatPlan(await installOnly(plan))).toMatch(/backup: b\n {2}restore: r\n/);
});

test.each([
  [{ reuseCluster: 'kept' }, [], 'a reused cluster'],
  [{}, [onHost], 'the network of its node'],
  [{ provider: 'kubeconfig', allowContext: 'test' }, [remote], 'a volume outside'],
])(
  '%j with %j refuses a drill, and is a gap of another confined plan',
  async (values, objects, gap) => {
    const drill = await declared({ ...values, fault: 'all-delete-with-claims' }, objects);
    await expect(refuseGaps(drill, signal)).rejects.toThrow(
      values.provider ? 'your own cluster' : gap,
    );
    const confined = await declared({ ...values, confine: true }, objects);
    await refuseGaps(confined, signal);
    expect(confinementGaps(confined, confined.plan.provider.name).join()).toContain(gap);
    const open = await declared({ ...values, confine: false }, objects);
    expect(confinementGaps(open, 'kind')).toEqual([]);
    const byDefault = await declared(values, objects);
    const gaps = confinementGaps(byDefault, byDefault.plan.provider.name);
    expect(gaps.join()).toContain(gap);
    expect(gapWarnings(confined.plan, gaps)).toHaveLength(1);
    // The user chose a reused cluster or their own, and knows that it is not ours alone.
    expect(gapWarnings(byDefault.plan, gaps)).toHaveLength(objects[0] === onHost ? 1 : 0);
  },
);

const theirs = { provider: 'kubeconfig', allowContext: 'test' };

test.each([
  [{}, true],
  [{ assertOnly: true, confine: true }, true],
  [{ assertOnly: true }, false],
  [{ confine: false }, false],
  [{ manifests: undefined, confine: true }, false],
  [{ manifests: undefined, existing: true, confine: true }, false],
])(
  "on the user's cluster, %j decides on a policy, also for a derived install",
  async (values, expected) => {
    const run = await declared({ ...theirs, ...values });
    expect(isConfinedByPolicy(run.plan)).toBe(expected);
    expect(isConfinedByPolicy(await installOnly(keepingConfinement(run.plan)))).toBe(expected);
    const isOpen = !expected && values.confine !== false;
    expect(confinementGaps(run, 'kubeconfig').join().includes('stays open')).toBe(isOpen);
  },
);

test('a policy of another API group is a gap, because it is not narrowed', async () => {
  const cilium = { ...object('CiliumNetworkPolicy', {}), apiVersion: 'cilium.io/v2' };
  const standard = { ...object('NetworkPolicy', {}), apiVersion: 'networking.k8s.io/v1' };
  expect(confinementGaps(await declared(theirs, [cilium, standard]), 'kubeconfig')).toEqual([
    expect.stringContaining('CiliumNetworkPolicy store'),
  ]);
});

test('steps refuse only a drill, and a node fault or a local volume does not', async () => {
  await expect(refuseGaps(await declared({ backup: 'b', setupSteps: [] }), signal)).rejects.toThrow(
    'steps or an operator',
  );
  expect(confinementGaps(await declared({ confine: true, setupSteps: [] }), 'kind')).toEqual([]);
  const local = object('PersistentVolume', { capacity: {}, hostPath: { path: '/backup' } });
  await refuseGaps(await declared({ backup: 'b', fault: 'node-stop' }, [local]), signal);
});

test.each([remote, object('Pod', { volumes: [{ name: 'backup', nfs: {} }] })])(
  'a confined plan on kind must not mount %j, even in a step',
  async (one) => {
    const steps = [{ objects: [one] }];
    await expect(refuseGaps(await declared({ setupSteps: [] }, [], steps), signal)).rejects.toThrow(
      /a volume outside the cluster.*confine: false/,
    );
    await refuseGaps(await declared({ confine: false }, [], steps), signal);
  },
);

test.each([
  ['containers', 'lifecycle.preStop.httpGet.host'],
  ['containers', 'readinessProbe.tcpSocket.host'],
  ['initContainers', 'startupProbe.httpGet.host'],
])('a confined plan on kind must not name an outside host in %s: %s', async (list, path) => {
  const naming = (host) => [
    object('Pod', {
      [list]: [path.split('.').reduceRight((inner, key) => ({ [key]: inner }), host)],
    }),
  ];
  const outside = await declared({}, naming('192.0.2.1'));
  await expect(refuseGaps(outside, signal)).rejects.toThrow(path);
  expect(confinementGaps(outside, 'kind').join()).toContain(path);
  await refuseGaps(await declared({ confine: false }, naming('192.0.2.1')), signal);
  for (const host of [undefined, '', 'localhost', '127.0.0.1'])
    await refuseGaps(await declared({ confine: true }, naming(host)), signal);
});

test('a stored plan keeps the opt-out, and does not turn the default into a request', async () => {
  expect(formatPlan((await declared({ confine: false })).plan)).toContain('confine: false');
  expect(formatPlan((await declared({})).plan)).not.toContain('confine');
});

test.each([
  [false, false, false],
  [false, undefined, undefined],
  [undefined, false, undefined],
  [false, true, true],
  [undefined, true, true],
])('the sides of a change with %s and %s share %s', async (own, other, shared) => {
  const [head, base] = [await declared({ confine: own }), await declared({ confine: other })];
  expect(withGuardsOf(head.plan, base.plan).provider.confine).toBe(shared);
});

async function recorded(values, readConfinement, told = ({ gaps }, _atUs) => gaps.join()) {
  const seen = [];
  const provider = { name: 'kind', confine: async () => seen.push('rules'), readConfinement };
  const recorder = {
    events: [{ atUs: 7 }],
    record: (...event) => seen.push(told(...event)),
    subscribe: () => () => {},
  };
  const context = { provider, recorder, progress: { say() {} }, signal };
  await (await confine(context, await declared(values)))?.[Symbol.asyncDispose]();
  return seen;
}

test("an operator's pod shows a gap, and so do rules that cannot be read", async () => {
  const read = async () => ({ refused: [], pods: [onHost], volumes: [] });
  expect(await recorded({ confine: false }, read)).toEqual([]);
  expect(await recorded({}, read)).toEqual([
    'rules',
    '',
    expect.stringContaining('the network of its node'),
  ]);
  expect(
    (await recorded({ confine: true }, () => Promise.reject(new Error('no table')))).at(-1),
  ).toContain('could not be confirmed');
});

test.each([
  ['reading', async () => ({ refused: [], pods: [], volumes: [] })],
  ['failed reading', () => Promise.reject(new Error('no table'))],
])('the last %s does not prolong the run beyond its observation', async (_, read) => {
  expect((await recorded({ confine: true }, read, (_, atUs) => atUs)).at(-1)).toBe(7);
});

const type = 'LoadBalancer';
test.each([
  [object('Service', { type, loadBalancerIP: '192.0.2.1' }), ['192.0.2.1']],
  [object('Service', { externalIPs: ['192.0.2.1'] }), ['192.0.2.1']],
  [object('Service', { type }, { annotations: { ips: '192.0.2.1, 2001:db8::1' } }), ['192.0.2.1']],
  [
    {
      ...object('Cache', { service: { loadBalancerIP: '192.0.2.1' } }),
      apiVersion: 'a.example/v1',
    },
    ['192.0.2.1'],
  ],
  [
    object(
      'Service',
      { type, loadBalancerIP: '0.0.0.0' },
      { annotations: { allow: '192.0.2.0/24' } },
    ),
    [],
  ],
  [object('Service', {}, { annotations: { ips: '192.0.2.1' } }), []],
])('%j declares %j as its own', (one, addresses) => {
  expect(ownAddressesOf(one)).toEqual(addresses);
});
