import { checkIds } from '../verdict/checks.ts';
import { type ExemptionType, exemptionBounds } from '../verdict/exemption-bounds.ts';
import { list, object, oneOf, text } from './nodes.ts';

export const notJudged = object('A subject or data that a check left out', {
  type: oneOf(Object.keys(exemptionBounds) as ExemptionType[], 'The type of the exemption'),
  check: oneOf(checkIds, 'The check that would have judged it'),
  subject: object('What was left out', {
    kind: oneOf(
      ['page', 'workload', 'probe', 'channel', 'group', 'worker', 'address', 'data'],
      'Its kind',
    ),
    name: text('KIND/NAME of a workload, a description of data, or else its name'),
  }),
  reason: text('Why, as a short clause'),
  bound: text('Where this type of exemption ends, and what is judged all the same'),
  faultIds: list(text('Fault id'), 'The faults in which it applied; empty for the whole run'),
});
