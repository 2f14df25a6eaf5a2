import { describe, test } from 'vitest';
import { expectHardStart, hardStarts } from '../support/hard-starts.ts';
import { findLab } from './lab.ts';

const lab = findLab();
const onKind = ['--provider', 'kind', '--node-image', lab.nodeImage];

describe.skipIf(lab.missing !== null).each(hardStarts)('$row', (one) => {
  test('fails a start script that cannot meet it', { tags: 'nightly' }, () =>
    expectHardStart(one, true, onKind),
  );

  test('passes the control', { tags: 'nightly' }, () => expectHardStart(one, false, onKind));
});
