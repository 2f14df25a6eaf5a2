import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import { NoFaultTarget } from '../../../../../src/run/context.ts';
import { chooseTargets } from '../../../../../src/run/fault/inject/choose-targets.ts';

const injected = { kind: 'fault', faultId: 'f1', stage: 'injected' };
const fault = {
  choose() {
    throw new InfrastructureError('its node carries 2 of 3 masters');
  },
};

test.each([
  ['the first fault ends the run', 1, [], InfrastructureError],
  ['a repeat of the first fault is left out', 1, [injected], NoFaultTarget],
  ['a later fault is left out', 2, [injected], NoFaultTarget],
])('without a fit target, %s', (_, number, events, error) => {
  const context = { recorder: { events, world: {} }, setup: { objects: [] } };
  expect(() => chooseTargets(context, [], fault, { number }, [])).toThrow(error);
});
