import { describe, expect, test } from 'vitest';
import { blockingPolicy } from '../../../../src/kube/blocking-policy.ts';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { indexOf } from '../../../../src/kube/resolved/objects.ts';
import { comparisonContext, lintObjects } from '../../../../src/lint/findings.ts';
import { failsOn } from '../../../../src/lint/gate.ts';
import { planTries } from '../../../../src/run/routes/plan-tries.ts';
import { routingOfSetup } from '../../../../src/source/routes/routing.ts';
import { selectRedis } from '../../../../src/source/select/select-redis.ts';
import { object, service, workload } from '../../cli/searched-repository.ts';

/** Goal: a policy that applies to a route is evaluated or named, and never taken for absent. */

const web = workload('web', 'image: web:1\nenv: [{name: REDIS_URL, value: "redis://kv:6379"}]');

function sourceOf(...policies: string[]) {
  const text = [workload('kv'), service('kv'), web, ...policies].join('');
  const { kept, leftOut } = selectRedis(parseManifests(text, 'all.yaml'));
  return { objects: kept, leftOut, remarks: [], selector: null };
}

const cilium = (selector: string) =>
  object('CiliumNetworkPolicy', 'p', `spec: {endpointSelector: {${selector}}}`, 'cilium.io/v2');
const standard = (allowed: string, name = 'p') =>
  object(
    'NetworkPolicy',
    name,
    `spec: {podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {app: ${allowed}}}}]}]}`,
    'networking.k8s.io/v1',
  );

// biome-ignore format: one case in each line
test.each([
  ['the client', cilium('matchLabels: {app: web}'), 'CiliumNetworkPolicy p'],
  ['the server', cilium('matchLabels: {app: kv}'), 'CiliumNetworkPolicy p'],
  ["a plugin's own key", cilium('matchLabels: {"k8s:app": web}'), 'CiliumNetworkPolicy p'],
  ['an expression', object('NetworkPolicy', 'p', 'spec: {selector: app == "web"}', 'projectcalico.org/v3'), 'NetworkPolicy p'],
  ['the cluster', object('AdminNetworkPolicy', 'p', 'spec: {subject: {namespaces: {}}}', 'policy.networking.k8s.io/v1alpha1'), 'AdminNetworkPolicy p'],
  ['another workload', cilium('matchLabels: {app: mail}'), undefined],
  ['all but both ends', cilium('matchExpressions: [{key: app, operator: NotIn, values: [web, kv]}]'), undefined],
  ['both ends, and standard', standard('web'), undefined],
])('a route under a policy for %s is dialled, and names what is not read', (_, policy, name) => {
  const source = sourceOf(policy);
  const own = { user: null, password: null, sentinelPassword: null, tls: false, madeUp: [] };
  const [{ routes }] = planTries(routingOfSetup(source), { ...own, ...source });
  expect(routes[0].unreadPolicies).toEqual(name && [name]);
  expect(routes[0].tries).toMatchObject([{ service: 'kv', port: 6379 }]);
});

describe('among many policies', () => {
  const policy = (name: string, spec: string) =>
    object('NetworkPolicy', name, `spec: {${spec}}`, 'networking.k8s.io/v1');
  const others = ['a', 'b', 'c'].map((name) => standard(name, name));
  const blocker = (...policies: string[]) => {
    const all = parseManifests([workload('kv'), web, ...policies].join(''), 'all.yaml');
    return blockingPolicy(indexOf(all), { to: all[0], from: all[1], port: 6379 })?.metadata.name;
  };

  // biome-ignore format: one case in each line
  test.each([
    ['matchLabels: {app: web}', undefined],
    ['matchExpressions: [{key: app, operator: In, values: [mail, web]}]', undefined],
    ['matchExpressions: [{key: app, operator: NotIn, values: [mail]}]', undefined],
    ['matchLabels: {statefulset.kubernetes.io/pod-name: web-0}', undefined],
    ['matchLabels: {app: web, tier: front}', 'a'],
    ['matchLabels: {app: mail}', 'a'],
  ])('finds out whether a peer with %s allows the client', (selector, name) => {
    const own = policy('own', `podSelector: {matchLabels: {app: kv}}, ingress: [{from: [{podSelector: {${selector}}}]}]`);
    expect(blocker(...others, own)).toBe(name);
  });

  test('names the first policy that isolates an end', () => {
    const closed = (name: string, app: string) =>
      policy(name, `podSelector: {matchLabels: {app: ${app}}}, policyTypes: [Ingress, Egress]`);
    expect(blocker(closed('other', 'mail'), closed('first', 'kv'), ...others)).toBe('first');
    expect(blocker(closed('other', 'mail'), closed('own', 'web'))).toBe('own');
    expect(blocker(closed('other', 'mail'))).toBeUndefined();
  });
});

describe('client-blocked', () => {
  const linted = (head, base?) => {
    const context = base ? comparisonContext(head, base) : { rest: head };
    const result = lintObjects(head.objects, context);
    return { ...result, findings: result.findings.filter(({ id }) => /block/.test(id)) };
  };

  test('names the policy and the client in a single release', () => {
    expect(linted(sourceOf(standard('mail'))).findings).toMatchObject([
      {
        id: 'client-blocked',
        severity: 'warning',
        message: expect.stringMatching(/StatefulSet web .*NetworkPolicy p blocks .* Service kv/),
      },
    ]);
  });

  test.each([
    ['the policy allows the client', [standard('web')]],
    ['an unread policy may allow it', [standard('mail'), cilium('matchLabels: {app: kv}')]],
  ])('is silent if %s', (_, policies) => {
    expect(linted(sourceOf(...policies)).findings).toEqual([]);
  });

  test("is not silenced by a mesh's policy", () => {
    const mesh = cilium('matchLabels: {app: kv}').replace(
      'CiliumNetworkPolicy',
      'AuthorizationPolicy',
    );
    expect(linted(sourceOf(standard('mail'), mesh)).findings).toMatchObject([
      { id: 'client-blocked' },
    ]);
  });

  test('fails no change whose base has the block, even on warnings', () => {
    const result = linted(sourceOf(standard('mail', 'renamed')), sourceOf(standard('mail')));
    expect(result.findings).toMatchObject([{ id: 'client-blocked', isNew: false }]);
    expect(failsOn('warning', result)).toBe(false);
  });

  test('leaves a new block to the comparison', () => {
    const { findings } = linted(sourceOf(standard('mail')), sourceOf());
    expect(findings).toMatchObject([{ id: 'policy-blocks-client', severity: 'error' }]);
  });
});
