import { describe } from 'vitest';
import { isAtLeast } from '../../src/model/kube/version.ts';
import { testRollouts } from '../support/rollouts.ts';
import { findLab } from './lab.ts';

/** Goal: the real controller rolls as embedded does, and the shipped set-ups survive it. */
const lab = findLab();
const image = process.env.KIND_NEWEST_NODE_IMAGE ?? lab.nodeImage;
const isNew = lab.missing === null && isAtLeast(/:(v[\d.]+)/.exec(image)?.[1] ?? '', 37);

describe.skipIf(!isNew)('a rollout on Kubernetes 1.37 or later', { tags: 'nightly' }, () => {
  testRollouts(['--provider', 'kind', '--node-image', image], ['--image', 'redis:8.8=redis:8.0']);
});
