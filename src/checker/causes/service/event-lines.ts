import type { LineRole, LineSymptom } from '../../../model/application/event-lines/symptoms.ts';
import { type Advice, inApp } from '../../fixes/advice.ts';
import { inAppCode } from '../../fixes/shared-advice.ts';
import { timeoutAdvice } from '../../fixes/timeout-advice.ts';
import { type Cause, type Matcher, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

function stoodStill(...roles: readonly LineRole[]): Matcher {
  return (symptoms) => {
    const still = symptomsOfKind(symptoms, 'work-stood-still').find(({ role }) =>
      roles.includes(role),
    );
    return still?.afterRelease
      ? 'The workload resumed only after the silent master came back, so its real outage may be far longer: a node that is lost does not come back'
      : still !== undefined;
  };
}

type How = Extract<LineSymptom, { kind: 'job-not-done' }>['how'];

function notDone(...hows: readonly How[]): Matcher {
  return (symptoms) =>
    symptomsOfKind(symptoms, 'job-not-done').some(({ how }) => hows.includes(how));
}

function heldTwice(inFault: boolean): Matcher {
  return (symptoms) =>
    symptomsOfKind(symptoms, 'lock-held-twice').some((one) => one.inFault === inFault);
}

/** Points the fix at the workload that the lines name, and never at the app in front of it. */
function inNamedWorkload({ findings, check }: CauseContext, fix: Advice): Advice {
  const symptoms = findings.flatMap(({ id, symptoms = [] }) => (id === check ? symptoms : []));
  const [workload] = symptoms.flatMap((one) => ('workload' in one && one.workload) || []);
  return workload === undefined
    ? { ...fix, at: [] }
    : { ...fix, at: [...fix.at, 'other-workload'], workload: workload.split('/').at(-1) };
}

const reconnectWorker: Advice = {
  ...timeoutAdvice(
    "the worker's Redis client",
    'let it block for only a few seconds at a time, and keep any read timeout above that, or it can drop a job whose delivery it cuts off (for Celery, RQ and BullMQ, see docs/your-app.md#examples)',
  ),
  at: inApp,
};

/** What the event lines of the user's own pods show. */
export const eventLineCauses = [
  {
    id: 'worker-stood-still',
    checks: ['work-resumes'],
    suggestedBy: 'Redis took writes again and jobs waited, but the worker printed no `done`',
    toDecide: "read the client's log for its last command and error",
    explanation:
      'Redis took writes again and jobs waited, but the worker finished none. The usual reason is a blocking read on the old master, with no timeout or a long one',
    matches: stoodStill('worker'),
    fix: reconnectWorker,
    narrow: inNamedWorkload,
  },
  {
    id: 'caller-stood-still',
    checks: ['work-resumes'],
    suggestedBy: 'Redis took writes again, but a workload printed no `enqueued` or `acquired`',
    toDecide: "read the client's log for its last command and error",
    explanation: 'Redis took writes again, but this workload made no progress',
    matches: stoodStill('producer', 'contender'),
    fix: {
      ...timeoutAdvice('its Redis client', 'a command that timed out may have been applied'),
      at: inApp,
    },
    narrow: inNamedWorkload,
  },
  {
    id: 'jobs-left-waiting',
    checks: ['jobs-done'],
    suggestedBy: 'A job is not done, and neither is any later one of its producer',
    toDecide: "read the client's log for its last command and error",
    explanation: 'The worker did neither this job nor any later one',
    matches: notDone('waiting'),
    fix: reconnectWorker,
    narrow: inNamedWorkload,
  },
  {
    id: 'job-in-loss-window',
    checks: ['jobs-done'],
    suggestedBy:
      'With `--loss strict`, a job that was acknowledged inside a loss window is not done',
    toDecide: "look for the job in the queue's own lists",
    explanation:
      'The job was acknowledged inside a loss window, so it may never have reached the new master',
    matches: notDone('in-loss-window'),
    fix: {
      summary:
        'Count a job as enqueued only once WAIT 1 on the same connection confirms a replica, and enqueue it again otherwise, which can run it twice; or accept the window with --loss window',
      at: [],
    },
  },
  {
    id: 'job-not-redelivered',
    checks: ['jobs-done'],
    suggestedBy:
      'A job that is outside the loss windows, or was replicated, is not done, though it was started or later ones are done',
    toDecide: "look for the job in the queue's own lists",
    explanation:
      'The job was started or passed over, and not finished by the end of the run; the queue may still deliver it again',
    matches: notDone('started', 'passed-over'),
    fix: inAppCode(
      'Keep a job in Redis until it is done, and deliver it again soon after its worker goes silent; it can then run twice, so make it idempotent; if the job is only slow, raise --outage-budget to wait longer; if it is scheduled for later, print no enqueued line for it',
    ),
    narrow: inNamedWorkload,
  },
  {
    id: 'lock-granted-twice',
    checks: ['locks-exclusive'],
    suggestedBy: 'Two holders of a lock overlap, and none did before the first fault',
    toDecide: "compare the lock's lease with the times in its event lines",
    explanation:
      'A lock is a key on one master. A second master, or a server that never got the key, grants it again',
    matches: heldTwice(true),
    fix: inAppCode(
      'Use a lock only once WAIT on the same connection confirms that the replicas have it, which pauses grants during a failover; where two holders would do harm, let the resource check a fencing token',
    ),
    narrow: inNamedWorkload,
  },
  {
    id: 'lock-not-exclusive',
    checks: ['locks-exclusive'],
    suggestedBy: 'Two holders of a lock overlap before the first fault',
    toDecide: "compare the lock's lease with the times in its event lines",
    explanation: 'Holders overlapped before any fault, so the lock or its event lines are wrong',
    matches: heldTwice(false),
    fix: inAppCode(
      'Acquire with SET NX PX and release only your own token; print `released` before the release is sent, and as LEASE_MS only what is left of the lease',
    ),
    narrow: inNamedWorkload,
  },
] as const satisfies readonly Cause[];
