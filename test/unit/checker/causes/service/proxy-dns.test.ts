import { expect, test } from 'vitest';
import { at, indexedFault } from '../../small-index.ts';
import { causeOf, failed } from '../build-context.ts';

const outage = failed('outage-within-budget');
const withoutDns = { fault: indexedFault({ name: 'dns' }), throughProxy: true };
const refused = at(1, {
  kind: 'probe',
  key: 'k',
  slot: 0,
  ok: false,
  node: null,
  error: 'NOREPLICAS',
  lastOkUs: 0,
});

test("an outage behind a proxy under dns is blamed on the proxy's DNS", () => {
  expect(causeOf(outage, withoutDns)).toBe('proxy-needs-dns');
});

test.each([
  ['the load takes no proxy', { throughProxy: false }],
  ['DNS works', { fault: indexedFault() }],
  ['the master refuses writes too', { events: [refused] }],
])("the proxy's DNS is not blamed when %s", (_, change) => {
  expect(causeOf(outage, { ...withoutDns, ...change })).toBeNull();
});
