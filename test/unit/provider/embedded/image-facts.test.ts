import { expect, test } from 'vitest';
import { imageFacts } from '../../../../src/provider/embedded/agent/image/image-facts.ts';

test.each([
  ['redis', '6.2.24', true, false],
  ['redis', '7', true, false],
  ['redis', '8.4.8', true, false],
  ['redis', '8.6.0', false, false],
  ['redis', '8.10', false, false],
  ['redis', '8', false, false],
  ['redis', null, false, false],
  ['valkey', '7.2.9', true, false],
  ['valkey', '7.2.10', false, false],
  ['valkey', '7', false, true],
  ['valkey', '8.0.2', true, false],
  ['valkey', '8.1.2', true, false],
  ['valkey', '8.1.9', false, false],
  ['valkey', '8.1.10', false, true],
  ['valkey', '8.1', false, true],
  ['valkey', '9.0.0', false, false],
  ['valkey', '9.1.1', false, false],
  ['valkey', '9.2.0', false, true],
  ['valkey', null, false, true],
] as const)('%s %s: volume %s, init process %s', (family, version, hasDataVolume, hasInit) => {
  expect(imageFacts({ family, version })).toMatchObject({ hasDataVolume, hasInit });
});
