import { test } from 'vitest';
import { expectFailedReboot } from '../support/reboot-row.ts';
import { findLab } from './lab.ts';

const lab = findLab();

test.skipIf(lab.missing !== null)(
  'an init container that cannot run twice fails the reboot',
  { tags: 'nightly' },
  () => expectFailedReboot('--provider', 'kind', '--node-image', lab.nodeImage),
);
