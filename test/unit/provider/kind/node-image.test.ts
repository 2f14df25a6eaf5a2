import { expect, test } from 'vitest';
import { pullAdvice } from '../../../../src/provider/kind/cluster.ts';

const failed = 'ERROR: failed to create cluster: failed to pull image "kindest/node:v1.34.0"';

test.each([
  [`${failed}\ntoomanyrequests: You have reached your pull rate limit`, /run docker login/],
  [`${failed}\nunauthorized: authentication required`, /run docker login/],
  [`${failed}\nmanifest unknown`, /^ Give a node image/],
  ['permission denied while trying to connect to the Docker daemon', /^$/],
])('%j gets the advice %s', (said, advice) => {
  expect(pullAdvice(said, null, 'docker')).toMatch(advice);
});
