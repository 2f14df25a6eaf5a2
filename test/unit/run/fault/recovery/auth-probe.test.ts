import { describe, expect, test } from 'vitest';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { AskReply } from '../../../../../src/pod/observer/observer-protocol.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  authProbeResult,
  plaintextProbeResult,
  probeUnauthenticated,
} from '../../../../../src/run/fault/recovery/auth-probe.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';

const error = (name: string, message = name): AskReply => ({
  ok: false,
  error: { class: name, message, outcome: 'rejected' },
});
const ok: AskReply = { ok: true, reply: 1 };
const noauth = error('NOAUTH', 'NOAUTH Authentication required.');

describe('a server asked without a password', () => {
  test.each(['NOAUTH', 'NOPERM', 'WRONGPASS', 'DENIED'])('refuses with %s', (name) => {
    expect(authProbeResult([error(name), noauth])).toEqual({ refused: true, answer: name });
  });
  // MOVED and CLUSTERDOWN come after the password check.
  test.each(['MOVED', 'CLUSTERDOWN', 'LOADING', 'MASTERDOWN', 'ERR'])('is open with %s', (name) => {
    expect(authProbeResult([noauth, error(name, `${name} 4994 10.0.0.1:6379`)])).toEqual({
      refused: false,
      answer: `${name} 4994 10.0.0.1:6379`,
    });
  });
  test('is open when it answers one of two', () => {
    expect(authProbeResult([noauth, ok])).toEqual({ refused: false, answer: 'it answered' });
  });
  test('is inconclusive when it is unreachable, full, or lacks the command', () => {
    const silent = ['timeout', 'closed', 'ECONNREFUSED', 'EHOSTUNREACH', 'ERR_SSL_WRONG_VERSION'];
    expect(authProbeResult(silent.map((name) => error(name)))).toBeNull();
    expect(authProbeResult([error('ERR', "ERR unknown command 'DBSIZE'")])).toBeNull();
    expect(authProbeResult([error('ERR', 'ERR max number of clients reached')])).toBeNull();
    expect(authProbeResult([error('ERR', "ERR unknown command 'DBSIZE'"), noauth])?.refused).toBe(
      true,
    );
    expect(authProbeResult([])).toBeNull();
  });
});

describe('a plain-text probe of a TLS server', () => {
  test.each(['ECONNRESET', 'closed', 'unknown'])('refuses with %s', (name) => {
    const refused = { refused: true, answer: `${name}, and it speaks TLS` };
    expect(plaintextProbeResult(error(name), ok)).toEqual(refused);
    expect(plaintextProbeResult(error(name), noauth)).toEqual(refused);
  });
  test('is open with any answer, one that asks for a password too', () => {
    expect(plaintextProbeResult(ok, ok)).toEqual({ refused: false, answer: 'it answered' });
    expect(plaintextProbeResult(noauth, ok)?.refused).toBe(false);
    expect(plaintextProbeResult(error('LOADING'), null)).toBeNull();
  });
  test('is inconclusive when TLS gets no answer either, or the connection stays open', () => {
    expect(plaintextProbeResult(error('ECONNRESET'), error('ECONNREFUSED'))).toBeNull();
    expect(plaintextProbeResult(error('closed'), error('ERR_SSL_WRONG_VERSION_NUMBER'))).toBeNull();
    expect(plaintextProbeResult(error('timeout'), ok)).toBeNull();
    expect(plaintextProbeResult(error('ECONNREFUSED'), ok)).toBeNull();
    expect(plaintextProbeResult(null, ok)).toBeNull();
  });
});

test.each([
  ['is heard on a stalled host', 1000, 8000, 1],
  ['is not waited for on a calm host', 0, 8000, 0],
  ['is not waited for beyond twice the time', 1000, 12_000, 0],
])('a late answer %s', async (_, loopLagMs, answerMs, refusals) => {
  let nowUs = 0;
  const sleep = async () => {
    nowUs += 1e6;
    recorder.record({ kind: 'host', loopLagMs, steal: 0, cpuPressure: loopLagMs / 1000 });
  };
  const clock = { nowUs: () => nowUs, wallMs: () => 0, sleep };
  const recorder = openRecorder(clock, 0, { write() {} } as unknown as NdjsonWriter);
  recorder.record({ kind: 'pod', part: 'redis', pod: podState(1, ipOf(0)) });
  const setup = { password: 'p', sentinelPassword: null, redisPorts: new Map([['redis', 6379]]) };
  const observer = { ask: async () => error(nowUs < answerMs * 1000 ? 'timeout' : 'NOAUTH') };
  const context = { clock, recorder, setup, observer } as unknown as TopologyContext;
  await probeUnauthenticated(context, 'before', null);
  expect(recorder.events.filter(({ kind }) => kind === 'refusal')).toHaveLength(refusals);
});
