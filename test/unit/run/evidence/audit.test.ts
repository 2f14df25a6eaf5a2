import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { readServices, writeCanaries } from '../../../../src/run/evidence/audit.ts';

/** A run that may not write its keys ends before the fault. Method: an owner that refuses SET. */
function plantRefused(word: string, user: string | null): Promise<void> {
  const error = { class: word, message: `${word} no`, outcome: 'rejected' };
  const context = {
    runId: 'r',
    setup: { user },
    signal: new AbortController().signal,
    clock: { nowUs: () => 0 },
    state: {},
    recorder: {},
    topology: { ownerOf: () => ({ node: 'a', address: 'a:6379' }), seeds: () => [] },
    observer: { ask: async () => ({ ok: false, error }) },
  } as unknown as TopologyContext;
  const canaries = ['rkc:r:canary:0'];
  return writeCanaries(context, {
    load: [],
    own: [],
    probes: [],
    canaries,
    clients: [],
    aim: 'hits',
  });
}

test.each([
  [null, /^the default user .* rkc:\* \(NOPERM no\).*--auth-user/],
  ['app', /^user app .* rkc:\* \(NOPERM no\).*--auth-user/],
])('NOPERM for user %s names the keys and the flag', async (user, message) => {
  const planted = plantRefused('NOPERM', user);
  await expect(planted).rejects.toThrow(InfrastructureError);
  await expect(planted).rejects.toThrow(message);
});

test('leaves other refusals to the checks', async () => {
  await expect(plantRefused('OOM', null)).resolves.toBeUndefined();
});

test.each([
  ['is missing after a whole recovery deadline', true, null, 0],
  ['is missing after a recovery', false, null, 30],
  ['is there but silent', true, { address: 'a:6379' }, 30],
])('a final read from a master that %s waits its time', async (_, isUnrecovered, owner, waits) => {
  let nowUs = 0;
  const error = { class: 'timeout', message: 'no answer' };
  const { askOwner, readDeadlineUs } = readServices({
    state: { isUnrecovered },
    clock: {
      nowUs: () => nowUs,
      sleep: async (ms) => {
        nowUs += ms * 1000;
      },
    },
    recorder: { events: [] },
    topology: { ownerOf: () => owner },
    observer: { ask: async () => ({ ok: false, error }) },
  });
  await askOwner('hits', ['GET', 'hits'], readDeadlineUs());
  expect(nowUs / 1e6).toBe(waits);
});
