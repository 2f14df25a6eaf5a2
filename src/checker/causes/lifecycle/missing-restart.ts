import { restartOnChange } from '../../fixes/restart-on-change.ts';
import { type Cause, checksOfService, has, relatedSymptoms } from '../cause.ts';

/** Why the first step of an upgrade failed. */
export const missingRestartCauses = [
  {
    id: 'restart-missing',
    checks: ['upgrade-accepted', ...checksOfService],
    shownBy:
      'Something failed after the first step of an upgrade, and either worked after the second, or a server with the old password counted WRONGPASS errors',
    explanation:
      'The release changes a ConfigMap or Secret without restarting every workload that reads it, so some pods have the new values and others the old ones',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'restart-missing'),
    fix: restartOnChange,
  },
] as const satisfies readonly Cause[];
