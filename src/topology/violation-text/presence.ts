import { momentText } from '../../model/duration.ts';
import type { PresenceViolation } from '../../model/verdict/violation.ts';

export function presenceText(violation: PresenceViolation): string {
  switch (violation.kind) {
    case 'pods-unlisted':
      return `the pods were not listed from ${momentText(violation.fromUs)} to ${momentText(violation.toUs)}, or an event of one is missing`;
    case 'pod-missing':
      return `there is no live pod ${violation.pod}`;
    case 'pod-not-ready':
      return `${violation.pod} is ${violation.phase} and not ready (${violation.reason ?? 'no reason given'})`;
    case 'never-seen':
      return `the observer has no view of ${violation.server} yet`;
    case 'not-looked-at':
      return `${violation.server} was not polled: ${violation.error}`;
    case 'unreadable':
      return `${violation.server} sent a reply that could not be parsed: ${violation.error ?? 'no text'}`;
    case 'unreachable': {
      const ready = violation.ready ? ', which Kubernetes reports as ready' : '';
      return `the observer cannot reach ${violation.server}${ready}: ${violation.error ?? 'no answer'}`;
    }
    case 'no-answer':
      return `${violation.server} answers ${violation.status}: ${violation.error ?? 'no text'}`;
  }
}
