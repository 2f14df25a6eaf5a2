import { expect, test } from 'vitest';
import { builtFaults, findFault } from '../../../src/fault/catalogue.ts';
import { faultNames } from '../../../src/model/fault.ts';

test('help, schema and Action name the faults that there are, and no other', () => {
  expect([...builtFaults].sort()).toEqual(faultNames.filter((name) => name !== 'none').sort());
});

test('each fault is registered under its own name', () => {
  expect(faultNames.map((name) => findFault(name).name)).toEqual(faultNames);
});
