import { expect, test } from 'vitest';
import {
  DeadlineError,
  describeError,
  ForeignObjectError,
  InfrastructureError,
  InterruptedError,
  UnfitTargetError,
  UnsuitableFaultError,
  UsageError,
} from '../../../../src/model/errors.ts';
import { learnSecrets, withOutlet } from '../../../../src/platform/outlet.ts';
import { receivedError, sentError } from '../../../../src/trials/jobs/messages.ts';

const passedOn = (error: unknown) => receivedError(structuredClone(sentError(error)));

test.each([
  [new UnsuitableFaultError('no claim'), UnsuitableFaultError],
  [new UnfitTargetError('no peer'), UnfitTargetError],
  [new InterruptedError('stopped'), InterruptedError],
  [new ForeignObjectError('theirs'), UsageError],
  [new DeadlineError('a pod', 1000, 'none'), InfrastructureError],
  [new TypeError('a bug', { cause: new Error('its cause') }), InfrastructureError],
])('%s keeps its text and the class that a command tells apart', (error, type) => {
  expect(passedOn(error).constructor).toBe(type);
  expect(describeError(passedOn(error))).toBe(describeError(error));
});

test('a usage error keeps its place, once', () => {
  const position = { file: 'a.yaml', line: 3, column: 1 };
  expect(passedOn(new UsageError('bad', { position, kind: 'pasted' }))).toMatchObject({
    message: 'a.yaml:3:1: bad',
    problem: 'bad',
    position,
    kind: 'pasted',
  });
});

test('an error leaves its process without the secrets that only this process knows', () => {
  const filterOf = (_, [password]) => {
    const hide = (text) => text.replaceAll(password, '***');
    return { own: hide, foreign: hide };
  };
  const sent = withOutlet(filterOf, () => {
    learnSecrets([], ['Zq81xK7p']);
    return sentError(new Error('helm failed', { cause: new Error('bad value Zq81xK7p') }));
  });
  expect(sent.message).toBe('helm failed: bad value ***');
});
