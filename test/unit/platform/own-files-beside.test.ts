import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { ownFiles, writeMarker, writeOwnFile } from '../../../src/platform/own-files.ts';
import { openWorkspace } from '../../support/run-tool.ts';

vi.mock('node:fs', async (original) => {
  const real = await original();
  return { ...real, realpathSync: vi.fn(real.realpathSync) };
});

test('a file that another run removes while the record is read is left out', async () => {
  using workspace = openWorkspace();
  const { realpathSync } = await vi.importActual('node:fs');
  writeMarker(workspace.dir);
  for (const name of ['gone', 'kept']) writeOwnFile(join(workspace.dir, name), '');
  vi.mocked(fs.realpathSync).mockImplementation((path) => {
    if (basename(path) === 'gone') fs.rmSync(path);
    return realpathSync(path);
  });
  expect(ownFiles(workspace.dir)).toEqual(['kept']);
});
