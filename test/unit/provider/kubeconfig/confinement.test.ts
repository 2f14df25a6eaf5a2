import { expect, test } from 'vitest';
import { confinedLabel } from '../../../../src/kube/egress.ts';
import { withConfinement } from '../../../../src/provider/kubeconfig/confinement.ts';

/** Goal: the result names what our policies do not hold. */
const { signal } = new AbortController();
const pod = (name, labels = {}) => ({ kind: 'Pod', metadata: { name, labels } });
const confined = pod('redis-0', { [confinedLabel]: 'run' });
const policy = (egress) => ({
  metadata: { name: 'theirs' },
  spec: { podSelector: {}, policyTypes: ['Egress'], egress },
});

async function gapsWith(pods, policies = []) {
  const connection = { sendPersistently: async () => JSON.stringify({ items: policies }) };
  const isOwn = ({ metadata }) => metadata.name === 'observer';
  const options = { connection, namespace: 'ns', runId: 'run', planned: [], isOwn, ended: signal };
  const provider = withConfinement({ list: async () => pods }, options);
  return (await provider.readConfinement(signal)).gaps;
}

test("an operator's pod is named as unconfined, and neither ours nor a confined one is", async () => {
  expect(await gapsWith([confined, pod('observer')])).toEqual([]);
  expect(await gapsWith([confined, pod('cache-0')])).toEqual([expect.stringContaining('cache-0')]);
});

test('a policy of others is named if it opens more than DNS', async () => {
  expect(await gapsWith([confined], [policy([{ ports: [{ port: 53 }] }])])).toEqual([]);
  expect(await gapsWith([confined], [policy([{}])])).toEqual([expect.stringContaining('theirs')]);
});
