import { expect, test } from 'vitest';
import {
  assumedLoginFindings,
  uncomparedPasswords,
} from '../../../../src/checker/applications/assumed-logins.ts';
import type { AssumedLogin } from '../../../../src/model/application/assumed-login.ts';
import { at } from '../small-index.ts';

test.each<[string, Partial<AssumedLogin>, string[], number]>([
  ['from another place is inconclusive', {}, ['inconclusive'], 0],
  ['that cannot be compared only warns', { isFromOtherPlace: false }, [], 1],
  ['of a workload that is no client does not count', { namesRedis: false }, [], 0],
])('a password %s', (_, change, verdicts, warnings) => {
  const login = {
    workload: 'Deployment/web',
    secret: 'app',
    text: 'it differs',
    namesRedis: true,
    isFromOtherPlace: true,
  };
  const run = { events: [at(0, { kind: 'assumed-login', ...login, ...change })] };
  expect(assumedLoginFindings(run).map(({ verdict }) => verdict)).toEqual(verdicts);
  expect(uncomparedPasswords(run)).toHaveLength(warnings);
});
