import { expect, test } from 'vitest';
import { innerUndos } from '../../../../src/provider/kind/inner-undos.ts';
import { openJournal } from '../../../../src/run/undo/journal.ts';
import { openWorkspace } from '../../../support/run-tool.ts';

test('a hold that could not be released goes with its cluster; what is outside stays to be undone', async () => {
  using workspace = openWorkspace();
  const journal = openJournal(workspace.dir, 'run');
  const pending = () => journal.pending().map(({ undo }) => undo.kind);
  const inner = innerUndos(journal);
  await journal.record({ kind: 'container-network' });
  await inner.done(await inner.record({ kind: 'node-power' }));
  await inner.record({ kind: 'hold' });
  expect(pending()).toEqual(['hold', 'container-network']);
  await inner.goneWithCluster();
  expect(pending()).toEqual(['container-network']);
});
