import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import { NoFaultTarget } from '../../../../../src/run/context.ts';
import { aimOf, chooseTargets } from '../../../../../src/run/fault/inject/choose-targets.ts';
import { listOf } from '../../../topology/listed-faults.ts';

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

test.each([
  ["the default crash hits the first fault's shard", 'process-kill', {}, null],
  [
    'a second deletion hits the next shard',
    'master-delete',
    { crash: false, failovers: 2 },
    { kind: 'each-master' },
  ],
  [
    'a chosen kill hits the next shard',
    'process-kill',
    { name: 'process-kill', failovers: 3 },
    { kind: 'each-master' },
  ],
])('%s', (_, name, chosen, aim) => {
  const faults = { name: 'master-delete', failovers: null, crash: true, ...chosen };
  const context = {
    plan: { faults, provider: { name: 'embedded' } },
    setup: { app: { own: true } },
    topology: { failovers: 1 },
  };
  const list = listOf({ ...context.plan, setup: {} });
  expect([list.steps.at(-1).fault, aimOf(context, {}, list, 2)]).toEqual([name, aim]);
});
