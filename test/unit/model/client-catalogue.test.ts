import { expect, test } from 'vitest';
import {
  clientLibraries,
  tunedOptions,
  unknownOptionText,
} from '../../../src/model/client/catalogue.ts';
import { clientModes, clientNames } from '../../../src/model/client/library.ts';

const entries = clientNames.flatMap((name) => clientModes.map((mode) => ({ name, mode })));

test.each(entries)('$name accepts its tuned options in $mode mode', ({ name, mode }) => {
  const options = tunedOptions(name, mode);
  expect(options === null).toBe(clientLibraries[name].tuned[mode].kind === 'no-known-fix');
  expect(unknownOptionText(name, mode, options ?? {})).toBeNull();
});

test('an option of another mode is refused once the mode is known', () => {
  const options = { slotsRefreshInterval: 1000 };
  expect(unknownOptionText('ioredis', null, options)).toBeNull();
  expect(unknownOptionText('ioredis', 'sentinel', options)).toMatch(
    /^client ioredis has no option 'slotsRefreshInterval' in sentinel mode; there are: .*failoverDetector/,
  );
});

test.each(clientNames)('no option of %s changes its address or login', (name) => {
  for (const option of ['host', 'password', 'tls', '__proto__.host']) {
    expect(unknownOptionText(name, null, { [option]: 'x' })).toContain(`no option '${option}'`);
  }
});
