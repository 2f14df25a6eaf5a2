import { checkIds } from '../verdict/checks.ts';
import { fix } from './fix.ts';
import { verdictStepIds } from './names.ts';
import { closedSet, flag, list, number, object, oneOf, optional, text } from './nodes.ts';

const standings = ['pass', 'fail', 'inconclusive', 'excused', 'superseded'] as const;

const adjustment = object('A change that one step made', {
  step: oneOf(verdictStepIds, 'Verdict step'),
  from: oneOf(standings, 'Result before the step'),
  to: oneOf(
    standings,
    'Result after the step; excused: reported, but decides nothing; superseded: another attempt decided it',
  ),
});

export const warning = object('A risk that the run saw but did not provoke', {
  id: text('Stable id of the warning'),
  message: text('What was seen, and why it is a risk'),
  subjects: optional(list(text('A workload, pod or container'), 'Whom the warning concerns')),
  evidence: list(text('A line that a person can verify'), 'Evidence'),
  fix: optional(fix),
});

const diagnostic = object('Something that Redis or Kubernetes said', {
  kind: oneOf(
    ['exit', 'blocked', 'sync', 'errors', 'address', 'repeated', 'load', 'manager', 'expected'],
    'A container exited; a start or a connection is blocked; a sync failed; Redis counted errors, or a proxy logged them; an announced address belongs to no pod; a container repeated an error; a server warned while it loaded its data; a manager of the servers logged something; what was expected and seen, where no fix is known',
  ),
  summary: text('What happened to whom'),
  lines: list(text('A line without secrets'), 'Log lines, Kubernetes Events or counts'),
});

const subject = object('A part of the application that a check judges', {
  kind: oneOf(['page', 'workload', 'probe', 'channel', 'group', 'worker'], 'Kind of subject'),
  name: text('Its name; KIND/NAME for a workload'),
});

export const finding = object('What one check found', {
  id: oneOf(checkIds, 'Check'),
  verdict: closedSet(['pass', 'fail', 'inconclusive'], 'Result of the check'),
  expected: text('What must hold'),
  observed: text('What was seen'),
  headline: optional(text('For a failed check: what broke, in a few words')),
  evidence: list(text('A line that a person can verify'), 'Evidence, the newest or worst first'),
  seen: optional(
    list(
      text('An event with its time since the fault, or a log line below one'),
      'For a failed check of Redis itself: what happened, in order',
    ),
  ),
  diagnostics: optional(
    list(
      diagnostic,
      'For a failed or inconclusive check: what was said during the start or after its fault, the most decisive first',
    ),
  ),
  faultId: optional(text('The fault that the check is about; left out for the whole run')),
  faultIds: optional(
    list(
      text('Its id'),
      "For a failed check of the whole run's data: the faults that caused it, or else those that may have",
    ),
  ),
  isTemporary: optional(flag('For a failure of single-master: the second master did not stay')),
  isDown: optional(flag('For a failure of topology-formed: no ready pod answered as a master')),
  client: optional(text('The id of the client library that the check is about')),
  probe: optional(text('The name of the probe that the check is about')),
  subjects: optional(
    list(subject, 'For a pass: what was shown to work. Otherwise: what failed, or is in doubt'),
  ),
  doubt: optional(
    oneOf(
      ['stall', 'election', 'unobserved', 'ambiguous'],
      'Why the check is inconclusive: the run stalled, an election had to be repeated, evidence is missing, or the evidence does not decide',
    ),
  ),
  cause: optional(
    object('For a failed check: its cause; left out when it is unknown', {
      id: text('Stable id of the cause, as listed in docs/causes.md'),
      confidence: optional(
        oneOf(['shown', 'guess'], 'Whether the evidence shows the cause, or merely fits it'),
      ),
      isGeneral: optional(flag('No known mechanism fits, so the cause says only what was seen')),
      toDecide: optional(text('For a guess: what would decide')),
      server: optional(
        object('The one container that it is about; left out for most causes', {
          workload: text('Name of its workload'),
          container: text('Name of the container'),
        }),
      ),
      alternatives: optional(
        list(
          object('A further cause that fits', {
            id: text('Its id'),
            explanation: text('Its meaning'),
            fix,
          }),
          'The causes whose remedies fix tries if that of this one fails',
        ),
      ),
    }),
  ),
  why: optional(text('For a failed check: the known cause that it matches')),
  explanation: optional(text('For a known cause: why, without the summary of its fix at the end')),
  fix: optional(fix),
  note: optional(text('Something worth knowing although the check holds')),
  adjustments: optional(
    list(adjustment, 'The verdict steps that changed what the check saw, in order'),
  ),
  contradiction: optional(
    oneOf(
      ['sure', 'possible'],
      'A contradiction, which no claim excuses; possible: unless the storage was lost with the fault',
    ),
  ),
  dataLoss: optional(
    oneOf(
      ['allowed', 'unexplained'],
      'Data is missing although the check did not fail. allowed: by --loss any or the claims; unexplained: the evidence does not tell what removed it',
    ),
  ),
  failsForLoss: optional(flag('Failed for lost data, which --loss any would accept')),
  neededBudgetMs: optional(
    number('For an outage that ended but exceeded its budget: the least budget that it fits, ms'),
  ),
  unanswered: optional(flag('Inconclusive because the set-up did not answer')),
  starved: optional(flag('Inconclusive because the host of the run stalled')),
  decidedBy: optional(
    text('In `superseded`: the attempt at the same fault that passed this check'),
  ),
  expectedRed: optional(
    flag('Failed as expected by the claims or the plan, so it does not decide the verdict'),
  ),
  asPlanned: optional(flag('Failed because the plan asks for it, or together with such a check')),
});
