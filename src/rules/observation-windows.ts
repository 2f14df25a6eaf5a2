/**
 * How long all pods must be ready without a restart before a set-up counts as steady, ms
 * (docs/design/contract.md).
 */
export const steadyMs = 10_000;

/**
 * How long an existing set-up must be right without a break, ms. It can be short: nothing was done
 * to it, so nothing is still changing, and what the servers say of each other is at most a second
 * old.
 */
export const assertOnlyWindowMs = 5000;
