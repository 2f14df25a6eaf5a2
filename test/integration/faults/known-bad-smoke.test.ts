import { testFailing } from '../support/known-bad-runs.ts';

// A failed run each of Sentinel and of a user's own app, for `npm test`. Healthy ones pass in
// replication.test.ts and tutorials.test.ts.
testFailing(['sentinel-ghosts', 'hit-counter-retries']);
