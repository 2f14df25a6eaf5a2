import { expect, test } from 'vitest';
import { policyRules } from '../../../../src/provider/embedded/agent/network/network-policy.ts';
import { fakeCluster } from './cluster.ts';

/**
 * Goal: the rules allow what a NetworkPolicy allows, and drop the rest. That the kernel holds to them is shown by the
 * provider contract.
 */
function rulesWith(...specs: readonly object[]) {
  const { store } = fakeCluster();
  const pod = (name: string, podIP: string) =>
    store.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { app: name } },
      spec: {
        containers: [{ name, image: 'redis', ports: [{ name: 'client', containerPort: 6379 }] }],
      },
      status: { phase: 'Running', conditions: [], podIP, podIPs: [{ ip: podIP }] },
    });
  pod('redis', '10.244.0.5');
  pod('web', '10.244.0.6');
  for (const [index, spec] of specs.entries()) {
    const metadata = { name: `p${index}` };
    store.create({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec });
  }
  const rules = policyRules(store);
  return (chain: string) =>
    new RegExp(`chain ${chain} \\{\n([^]*?)\n  \\}`)
      .exec(rules)?.[1]
      ?.split('\n')
      .map((line) => line.trim());
}

const podSelector = { matchLabels: { app: 'redis' } };
const itself = 'ip saddr 10.244.0.5 return';

test('pods that no policy selects are open', () => {
  const chain = rulesWith({ podSelector, ingress: [] });
  expect(chain('ingress_10_244_0_5')).toEqual([itself, 'drop']);
  expect(chain('ingress_10_244_0_6')).toBeUndefined();
  expect(chain('egress_10_244_0_5')).toBeUndefined();
});

test("connections from a LoadBalancer are judged, and the kubelet's are not", () => {
  expect(rulesWith({ podSelector, ingress: [] })('output')?.slice(-2)).toEqual([
    'ip saddr != 172.18.0.2 accept',
    'ip daddr 10.244.0.5 jump ingress_10_244_0_5',
  ]);
});

test('peers and ports of one rule must fit together; policies add up', () => {
  const from = [{ podSelector: { matchLabels: { app: 'web' } } }];
  const chain = rulesWith(
    { podSelector, ingress: [{ from, ports: [{ port: 'client' }] }] },
    { podSelector, ingress: [{ ports: [{ port: 16379, endPort: 16380 }] }] },
  );
  expect(chain('ingress_10_244_0_5')).toEqual([
    itself,
    'ip saddr 10.244.0.6 tcp dport 6379 return',
    'tcp dport 16379-16380 return',
    'drop',
  ]);
});

test('a way out needs the name server as well, which is in another namespace', () => {
  const dns = { namespaceSelector: {}, podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } };
  const egress = [{ to: [dns], ports: [{ protocol: 'UDP', port: 53 }] }, { to: [{ podSelector }] }];
  const chain = rulesWith({ podSelector: {}, policyTypes: ['Egress'], egress });
  expect(chain('egress_10_244_0_6')).toEqual([
    'ip daddr 10.244.0.6 return',
    'ip daddr 10.96.0.10 udp dport 53 return',
    'ip daddr 10.244.0.5 return',
    'drop',
  ]);
});

test('a block of addresses may have holes', () => {
  const ipBlock = { cidr: '10.0.0.0/8', except: ['10.1.0.0/16'] };
  const chain = rulesWith({ podSelector, ingress: [{ from: [{ ipBlock }] }] });
  expect(chain('ingress_10_244_0_5')).toContain(
    'ip saddr 10.0.0.0/8 ip saddr != { 10.1.0.0/16 } return',
  );
});
