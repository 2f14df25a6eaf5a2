import { describe } from 'vitest';
import { testRollouts } from '../../support/rollouts.ts';

describe.concurrent('a rollout on embedded', { tags: 'nightly' }, () => {
  testRollouts(['--provider', 'embedded']);
});
