import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { writeCanaries } from '../../../../src/run/evidence/audit.ts';

/** A run that may not write its keys ends before the fault. Method: an owner that refuses SET. */
function plantRefused(word: string, user: string | null): Promise<void> {
  const error = { class: word, message: `${word} no`, outcome: 'rejected' };
  const context = {
    runId: 'r',
    setup: { user },
    signal: new AbortController().signal,
    clock: { nowUs: () => 0 },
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
