import { testKnownBad } from './support/known-bad-runs.ts';

// A failed and a passed run each of Sentinel and of a user's own app, for `npm test`.
testKnownBad(['sentinel-ghosts', 'hit-counter-retries']);
