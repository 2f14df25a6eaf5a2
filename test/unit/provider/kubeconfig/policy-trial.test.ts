import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import { judgeTrial } from '../../../../src/provider/kubeconfig/policy-trial.ts';

/** A round has a digit each for the allowed port, the forbidden one and the API server. */
function judged(rounds: string, needsApi = false) {
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const clock = { nowUs: () => nowMs * 1000, wallMs: () => nowMs, sleep };
  const log = async () => `${rounds.replaceAll(' ', '\n')}\n`;
  return judgeTrial(log, needsApi, new AbortController().signal, clock);
}

test.each([
  ['101 101', true, false],
  ['000 100 100', false, false],
  ['000 111 101 101', true, true],
])('the rounds %s prove the policy', async (rounds, needsApi, hasLapsed) => {
  expect(await judged(rounds, needsApi)).toBe(hasLapsed);
});

test.each([
  ['111 111', false, 'let a connection through'],
  ['111 101', false, 'let a connection through'],
  ['010 101 101', false, 'only after its start'],
  ['001 001', false, 'proves nothing'],
  ['', false, 'proves nothing'],
  ['100 100', true, 'off from the API server'],
  ['101 100 101', true, 'off from the API server'],
])('the rounds "%s" end the run, with the way out', async (rounds, needsApi, why) => {
  const error = await judged(rounds, needsApi).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(String(error)).toMatch(new RegExp(`${why}.*confine: false`));
});
