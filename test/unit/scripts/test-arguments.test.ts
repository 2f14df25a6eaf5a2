import { expect, test } from 'vitest';
import { readArguments } from '../../../scripts/test/arguments.ts';
import { tiers } from '../../../scripts/test/tiers.ts';

const afterChange = ['checks', 'unit', 'slow'];

test.each([
  ['--no-skip', { chosen: tiers.quick, changed: null, noSkip: true }],
  ['--full slow --shard 1/3', { chosen: ['slow'], rest: ['--shard', '1/3'] }],
  ['--changed', { chosen: afterChange, changed: { ref: null }, isNamed: false }],
  ['--changed main', { chosen: afterChange, changed: { ref: 'main' }, rest: [] }],
  ['--changed=unit', { chosen: afterChange, changed: { ref: 'unit' } }],
  ['--changed slow', { chosen: ['slow'], changed: { ref: null }, isNamed: true }],
  ['--changed --bail=1', { chosen: ['unit', 'slow'], changed: { ref: null }, rest: ['--bail=1'] }],
  ['test/unit/lint', { chosen: ['unit', 'slow'], changed: null, rest: ['test/unit/lint'] }],
  ['--full --changed', { chosen: tiers.full, changed: { ref: null } }],
])('reads %s', (line, expected) => {
  expect(readArguments(line.split(' '))).toMatchObject(expected);
});
