/** How long all pods must be ready without a restart before a set-up counts as steady, ms. */
export const steadyMs = 10_000;

/**
 * How long an existing set-up must stay healthy in assert-only mode, ms. It can be short: no fault
 * was injected, and gossip is at most a second old.
 */
export const assertOnlyWindowMs = 5000;

/**
 * How much longer the run waits for evidence that the checker lacks, ms: for a baseline before a
 * fault, for a clean window to begin after it, and for the answer to a read.
 */
export const maxExtensionMs = 60_000;
