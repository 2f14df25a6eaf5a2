import { expect, test } from 'vitest';
import type { Injection } from '../../../../src/fault/fault.ts';
import { deletePods } from '../../../../src/fault/pods/delete-pods.ts';
import type { HoldMode } from '../../../../src/model/fault.ts';

/** The pods asked to go, in groups: those of a group were asked before any of it had an answer. */
async function groupsOf(hold: HoldMode): Promise<string[][]> {
  const groups: string[][] = [];
  let waiting = 0;
  const deletePod = async ({ name }: { name: string }) => {
    if (waiting === 0) groups.push([]);
    groups.at(-1)?.push(name);
    waiting++;
    await new Promise((resolve) => setImmediate(resolve));
    waiting--;
    return null;
  };
  const targets = ['a', 'b', 'c'].map((pod) => ({ pod, uid: pod }));
  await deletePods({ provider: { deletePod }, targets, hold } as unknown as Injection);
  return groups;
}

test('not held, all are deleted at once', async () => {
  expect(await groupsOf('none')).toEqual([['a', 'b', 'c']]);
});

test('held, the first is deleted alone and then all others at once', async () => {
  expect(await groupsOf('auto')).toEqual([['a'], ['b', 'c']]);
});
