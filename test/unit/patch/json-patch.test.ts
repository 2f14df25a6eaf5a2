import { expect, test } from 'vitest';
import { smallChange } from '../../../src/patch/writers/json-patch.ts';

const pod = (fields: object) => ({ containers: [{ name: 'redis', ...fields }] });
const guard = 'test /containers/0/name redis';

test.each<[string, object, object, readonly string[] | null]>([
  ['a new list', {}, { args: ['--save'] }, []],
  ['one value', { image: 'redis:7' }, { image: 'redis:8' }, []],
  ['a last item', { args: ['a'] }, { args: ['a', 'b'] }, [guard, 'add /containers/0/args/- b']],
  ['a first item', { args: ['a'] }, { args: ['b', 'a'] }, [guard, 'add /containers/0/args/0 b']],
  [
    "an option's value",
    { args: ['--port', '1'] },
    { args: ['--port', '2'] },
    [guard, 'test /containers/0/args/0 --port', 'replace /containers/0/args/1 2'],
  ],
  ['an item that no option names', { args: ['a', 'b'] }, { args: ['a', 'c'] }, null],
  ['a shorter list', { args: ['a', 'b'] }, { args: ['a'] }, null],
  ['a script', { args: ['--eval', 'a b'] }, { args: ['--eval', 'a b c'] }, null],
  [
    "a variable's options",
    { env: [{ name: 'ARGS', value: '--port 1' }] },
    { env: [{ name: 'ARGS', value: '--port 1 --save 1' }] },
    null,
  ],
])('a change of %s gets these operations, or no patch', (_, old, now, expected) => {
  const change = smallChange(pod(old), pod(now));
  const operations = change?.operations.map(({ op, path, value }) => `${op} ${path} ${value}`);
  expect(operations ?? null).toEqual(expected);
  if (change) expect(change.merged).toEqual(pod(expected?.length ? old : now));
});
