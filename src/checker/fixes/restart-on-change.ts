import { yaml } from '../../model/verdict/fix.ts';
import type { Advice } from './advice.ts';

/** For a workload that does not roll when its ConfigMap or Secret changes. */
export const restartOnChange: Advice = {
  summary:
    'Put a checksum of the ConfigMap or Secret into the pod template of each workload that reads it, or have the running pods reload it',
  precondition: 'shown',
  snippet: yaml(
    "# in the pod template's metadata",
    'annotations:',
    '  # in a chart: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum }}',
    '  checksum/secret: CHECKSUM',
  ),
  // The message names the workloads.
  at: [],
};
