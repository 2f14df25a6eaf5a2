import { describe, expect, test } from 'vitest';
import type { Clock } from '../../../../src/platform/clock.ts';
import { untilAnswered } from '../../../../src/run/watch/until-answered.ts';

describe('a read is asked again until it is answered', () => {
  const reading = async (answers: readonly (string | null)[], untilUs = 10e6) => {
    let us = 0;
    let asked = 0;
    const clock: Clock = {
      nowUs: () => us,
      wallMs: () => us / 1000,
      sleep: async (ms) => {
        us += ms * 1000;
      },
    };
    const answer = await untilAnswered(
      { clock, signal: new AbortController().signal, untilUs },
      async () => {
        const name = answers[Math.min(asked++, answers.length - 1)] ?? null;
        return { error: name === null ? null : { class: name, message: name } };
      },
    );
    return [asked, answer.error?.class ?? null];
  };
  test('retries a timeout, a refused connection, a lost owner, an observer outage and LOADING', async () => {
    const not = ['timeout', 'ECONNREFUSED', 'no-owner', 'observer', 'LOADING', 'TRYAGAIN'];
    expect(await reading([...not, null])).toEqual([7, null]);
  });
  test('accepts an error reply from the server', async () => {
    expect(await reading(['timeout', 'CLUSTERDOWN', null])).toEqual([2, 'CLUSTERDOWN']);
    expect(await reading(['MOVED', null])).toEqual([1, 'MOVED']);
    expect(await reading(['NOAUTH', null])).toEqual([1, 'NOAUTH']);
  });
  test('stops at its deadline', async () => {
    expect(await reading(['timeout'], 1e6)).toEqual([5, 'timeout']);
  });
});
