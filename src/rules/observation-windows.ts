/** How long all pods must be ready without a restart before a set-up counts as steady, ms. */
export const steadyMs = 10_000;

/**
 * How long an existing set-up must stay healthy in assert-only mode, ms. It can be short: no fault
 * was injected, and gossip is at most a second old.
 */
export const assertOnlyWindowMs = 5000;
