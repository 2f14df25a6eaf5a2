import { expect, test, vi } from 'vitest';
import type { DataRequest } from '../../../../src/pod/data/data-protocol.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { startChurn } from '../../../../src/run/data/churn.ts';

test('a block that lost a rewrite keeps that loss on record while the others go on', async () => {
  const [lost, intact] = [
    { name: 'a', number: 0 },
    { name: 'b', number: 1 },
  ];
  const requests: DataRequest[] = [];
  let nowUs = 0;
  const context = {
    plan: { seed: 1, load: { dataChurn: 224 } },
    signal: new AbortController().signal,
    clock: { nowUs: () => (nowUs += 1e6), sleep: () => new Promise(setImmediate) },
    recorder: { nowUs: () => requests.length, record() {}, world: { views: new Map() } },
    topology: { ownerOf: () => ({ view: { address: 'kv-0:6379' } }), shards: () => [] },
    observer: {
      async data(request: DataRequest) {
        requests.push(request);
        await new Promise(setImmediate);
        return { error: null, behind: requests.length > 1 ? [lost.number] : [] };
      },
    },
  } as unknown as TopologyContext;
  const churn = startChurn(context, [
    { shard: 's', key: 'k', blocks: [lost, intact], touched: [] },
  ]);
  await vi.waitUntil(() => requests.length >= 3, { timeout: 10_000 });
  await churn[Symbol.asyncDispose]();
  expect(requests.slice(0, 3).map(({ acknowledged }) => acknowledged)).toEqual([
    [0, 0],
    [1, 1],
    [1, 2],
  ]);
  const state = { missing: 0, changed: 0, versions: [[0, 112] as const] };
  expect(churn.log.staleIn(lost, state)).toEqual([{ keys: 112, fromUs: 0, toUs: 1 }]);
});
