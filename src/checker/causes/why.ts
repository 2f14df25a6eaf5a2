import type { Finding } from '../../model/finding.ts';
import { type Causes, type Circumstances, ofKind } from './circumstances.ts';
import { counterCauses } from './counters.ts';
import { nodeCauses } from './nodes.ts';
import { outageCauses } from './outage.ts';
import { sentinelCauses } from './sentinels.ts';
import { startCauses } from './start.ts';

/** The known ways in which set-ups are broken, each with an explanation. */
const causes: Causes = {
  ...startCauses,
  ...nodeCauses,
  ...outageCauses,
  ...counterCauses,
  ...sentinelCauses,
  'auth-enforced': [
    () => 'A client without a password can log in: requirepass is missing in that pod',
  ],
  metrics: [
    (symptoms) =>
      ofKind(symptoms, 'exporter-wrong').some(({ up }) => up === false)
        ? 'The exporter cannot log in to a running server: it has no password, a wrong one, or a wrong address'
        : null,
    (symptoms) =>
      ofKind(symptoms, 'exporter-wrong').some(({ up }) => up === true)
        ? 'The exporter reports another server than the one in its pod: it asks a Service instead of its own pod'
        : 'The exporter is gone, so nobody is alerted when this server fails',
  ],
};

/** Adds to the finding the explanation of the first known cause that it matches. */
export function withWhy(finding: Finding, circumstances: Circumstances): Finding {
  if (finding.verdict !== 'fail') return finding;
  for (const cause of causes[finding.id] ?? []) {
    const why = cause(finding.symptoms ?? [], circumstances);
    if (why) return { ...finding, why };
  }
  return finding;
}
