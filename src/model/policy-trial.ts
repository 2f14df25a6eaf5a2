/** The trial's policy lets one of our pods reach the first of these ports of another, and not the second. */
export const trialPorts = { allowed: 8080, forbidden: 8081 } as const;
