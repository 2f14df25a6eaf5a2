import { expect, onTestFinished, test, vi } from 'vitest';
import * as apply from '../../../../src/kube/client/apply.ts';
import { confinedLabel } from '../../../../src/kube/egress.ts';
import { usesApi, withConfinement } from '../../../../src/provider/kubeconfig/confinement.ts';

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

test('the confining policy is applied before anything of the trial', async () => {
  const spy = vi.spyOn(apply, 'applyObjects').mockRejectedValue(new Error('enough'));
  onTestFinished(() => spy.mockRestore());
  const connection = { sendPersistently: async () => '{"items": []}' };
  const options = { connection, namespace: 'ns', runId: 'run', planned: [], ended: signal };
  await expect(withConfinement({}, options).confine(signal)).rejects.toThrow('enough');
  expect(spy.mock.calls[0][2][0].metadata.name).toMatch(/^rkc-confine-/);
});

test.each([
  [undefined, undefined, true],
  [undefined, false, false],
  [true, false, true],
  [false, true, false],
])("the token's switch at %s in the pod and %s in its account: %s", (ofPod, ofAccount, isUsed) => {
  const spec = { serviceAccountName: 'kv', automountServiceAccountToken: ofPod };
  const account = { kind: 'ServiceAccount', metadata: { name: 'kv' } };
  const objects = [
    { ...pod('kv-0'), apiVersion: 'v1', spec },
    { ...account, automountServiceAccountToken: ofAccount },
  ];
  expect(usesApi(objects)).toBe(isUsed);
});
