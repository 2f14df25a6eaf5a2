import { expect, test } from 'vitest';
import { busyScript, scriptDose } from '../../../../src/fault/server/busy-script.ts';
import { InfrastructureError, UnsuitableFaultError } from '../../../../src/model/errors.ts';
import { victim } from '../../checker/script-plan.ts';

test.each([
  ['ran its time', 15_010, true, null, true],
  ['ended early', 4000, false, null, false],
  ['ran much too long', 25_000, true, null, false],
  ['was killed by a Sentinel', 5600, true, 'ERR Script killed by user with SCRIPT KILL...', true],
  ['ended with its busy server', 9000, true, 'ECONNRESET', true],
  ['ended as its server shut down', 15_100, true, 'closed: Connection is closed.', true],
  ['never reached the server', 3, false, 'ECONNREFUSED', false],
  ['never ended', 30_000, true, 'timeout', false],
])('the dose of a script that %s', (_, blockedMs, wasBusy, error, hit) => {
  expect(scriptDose({ durationMs: 15_000, blockedMs, wasBusy, error }).hit).toBe(hit);
});

test.each([
  ["NOPERM this user has no permissions to run the 'eval' command", true],
  ["ERR unknown command 'EVAL'", true],
  ['timeout', false],
])('only a denied script skips the fault: %s', async (answer, isSkipped) => {
  const ask = () => Promise.reject(new InfrastructureError(answer));
  const error = await busyScript
    .before?.({} as never, { targets: [victim], ask } as never)
    .catch((thrown: unknown) => thrown);
  expect(String(error)).toContain(answer);
  expect(error instanceof UnsuitableFaultError).toBe(isSkipped);
});
