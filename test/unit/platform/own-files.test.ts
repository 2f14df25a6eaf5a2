import { rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import * as paths from '../../../src/platform/confined-path.ts';
import { ownFiles, writeMarker, writeOwnFile } from '../../../src/platform/own-files.ts';
import { openWorkspace } from '../../support/run-tool.ts';

test('a file that another run removes while the record is read is left out', () => {
  using workspace = openWorkspace();
  const { confinedPath } = paths;
  writeMarker(workspace.dir);
  for (const name of ['gone', 'kept']) writeOwnFile(join(workspace.dir, name), '');
  vi.spyOn(paths, 'confinedPath').mockImplementation((root, path) => {
    if (basename(path) === 'gone') rmSync(path);
    return confinedPath(root, path);
  });
  expect(ownFiles(workspace.dir)).toEqual(['kept']);
});
