import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import {
  newMarkedFolder,
  privateFolder,
  removeDeadFolders,
} from '../../../src/platform/private-folder.ts';

test('a private folder is empty, has its mark beside it, and ends with its scope', async () => {
  let marked: string;
  {
    await using folder = privateFolder();
    marked = dirname(folder.path);
    expect(readdirSync(folder.path)).toEqual([]);
    expect(readdirSync(marked)).toContainEqual(expect.stringContaining(`owner-${process.pid}-`));
  }
  expect(existsSync(marked)).toBe(false);
});

test('the folder of a dead process is removed, and not that of a living one', async () => {
  await using parent = privateFolder();
  const prefix = join(parent.path, 'draft-');
  const folders = [
    newMarkedFolder(prefix),
    newMarkedFolder(prefix, { pid: process.pid, startTicks: 0 }),
  ];
  expect(removeDeadFolders(prefix)).toEqual([folders[1]]);
  expect(folders.map(existsSync)).toEqual([true, false]);
});
