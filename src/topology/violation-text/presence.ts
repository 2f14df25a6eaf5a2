import { momentText } from '../../model/duration.ts';
import type { PresenceViolation } from '../../model/violation.ts';

export function presenceText(wrong: PresenceViolation): string {
  switch (wrong.kind) {
    case 'pods-unlisted':
      return `the pods were not listed from ${momentText(wrong.fromUs)} to ${momentText(wrong.toUs)}, or an event of one is missing`;
    case 'pod-missing':
      return `there is no live pod ${wrong.pod}`;
    case 'pod-not-ready':
      return `${wrong.pod} is ${wrong.phase} and not ready (${wrong.reason ?? 'no reason given'})`;
    case 'never-seen':
      return `the observer has no view of ${wrong.server} yet`;
    case 'not-looked-at':
      return `nobody looked at ${wrong.server}: ${wrong.error}`;
    case 'unreadable':
      return `${wrong.server} answers what this tool cannot read: ${wrong.error ?? 'no text'}`;
    case 'unreachable': {
      const ready = wrong.ready ? ', which Kubernetes calls ready' : '';
      return `the observer cannot reach ${wrong.server}${ready}: ${wrong.error ?? 'no answer'}`;
    }
    case 'no-answer':
      return `${wrong.server} answers ${wrong.status}: ${wrong.error ?? 'no text'}`;
  }
}
