import { anySymptom, type Cause } from './cause.ts';

/** Why a new set-up did not take effect. */
export const upgradeCauses: readonly Cause[] = [
  {
    id: 'change-refused',
    checks: ['upgrade-accepted'],
    evidence: 'The API server refused an object of the new set-up',
    explanation: 'The new set-up cannot be applied over the running one',
    matches: anySymptom('change-refused'),
  },
  {
    id: 'upgrade-hook-failed',
    checks: ['upgrade-accepted'],
    evidence: 'Helm reported a failed hook before any rollout was seen',
    explanation: 'A hook of the new chart failed or did not end, so Helm gave up the upgrade',
    matches: anySymptom('upgrade-hook-failed'),
  },
  {
    id: 'new-password-rejected',
    checks: ['upgrade-accepted'],
    evidence: "After the rollout a server rejected the new set-up's password",
    explanation:
      'A server does not use the password in the new Secret, so its clients are rejected',
    matches: anySymptom('new-password-rejected'),
  },
  {
    id: 'workload-broken-by-upgrade',
    checks: ['upgrade-accepted'],
    evidence:
      'A workload without a server was ready before the upgrade, and its new pods crashed or stayed unready while every server was ready',
    explanation:
      'A proxy or app does not start in the new set-up; its old pods may hide that until they are replaced',
    matches: anySymptom('rollout-stuck'),
  },
  {
    id: 'service-broken-by-upgrade',
    checks: ['upgrade-accepted'],
    evidence:
      'A Service that reached Redis before the upgrade did not afterwards, while every server was ready',
    explanation:
      'In the new set-up a Service no longer leads to the servers, so new connections through it fail',
    matches: anySymptom('service-broken'),
  },
];
