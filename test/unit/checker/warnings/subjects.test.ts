import { expect, test } from 'vitest';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import { namingAll } from '../../../../src/model/verdict/warning.ts';
import { shortWarningLines } from '../../../../src/report/text/warning-text.ts';
import { runIndexOf } from '../small-index.ts';
import { passedFinding } from '../structure/bare-index.ts';

test('a warning names each subject once, and the terminal cuts none off', () => {
  const risks = ['web', 'mail', 'web', 'web-2'].map(
    (subject) => ({ id: 'worker-pod-idle', subject, message: `${subject} did no job` }) as const,
  );
  const warnings = warningsOf(runIndexOf([], []), [{ ...passedFinding, risks }]);
  expect(warnings).toMatchObject([
    { message: 'web-2 did no job. Also affected: web, mail', subjects: ['web', 'mail', 'web-2'] },
  ]);
  expect(shortWarningLines(warnings)).toMatchObject([{ maxLines: Infinity }]);
});

test.each([
  ['It hit Deployment/web. Look there', 'It hit Deployment/web. Look there'],
  ['A hook failed', 'A hook failed. Affected: Deployment/web'],
])('a single subject is added only where it is missing: %s', (message, named) => {
  expect(namingAll(message, ['Deployment/web']).message).toBe(named);
});
