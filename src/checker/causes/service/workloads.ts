import { isLoginRefusal } from '../../../expectations/workloads/redis-error.ts';
import type { WorkloadSymptom } from '../../../model/application/workload.ts';
import type { Advice } from '../../fixes/advice.ts';
import { type Cause, type Matcher, symptomsOfKind } from '../cause.ts';
import { ofDownWorkload, without } from '../declared.ts';

function wentDown(how: WorkloadSymptom['how']): Matcher {
  return (symptoms) => symptomsOfKind(symptoms, 'workload-down')[0]?.how === how;
}

/** Advice that is placed at the workload named by the symptom. */
function inThatWorkload(summary: string): Advice {
  return { summary, at: [] };
}

function afterRefusal(error: string): string {
  if (error === 'READONLY')
    return 'After READONLY the client must look up the current master and reconnect';
  if (error === 'NOGROUP')
    return 'After NOGROUP the client must create its group again (XGROUP CREATE with MKSTREAM)';
  if (error === 'ERR AUTH') return 'Let the client send no password, because the servers have none';
  if (isLoginRefusal(error))
    return `Give the client the servers' password, which it lacks (${error})`;
  return `See the client's log for the commands that meet ${error}`;
}

/** Workloads of the user's that did not survive a fault. */
export const workloadCauses = [
  {
    id: 'job-failed',
    checks: ['app-survives'],
    suggestedBy: 'A Job ran at the fault or after it, and Kubernetes marked it as failed',
    toDecide: "see whether the pod's log or Events name Redis as the reason",
    explanation: 'The Job ran during or after the fault, and Kubernetes gave it up',
    matches: wentDown('job-failed'),
    fix: inThatWorkload(
      'If its log shows an error from Redis, reconnect and retry in the process for as long as a failover takes',
    ),
  },
  {
    id: 'workload-in-back-off',
    checks: ['app-survives'],
    shownBy: 'A container exited before Redis recovered, and was not started again by the deadline',
    explanation:
      'It exited during the fault, and Kubernetes waits longer before each restart, up to minutes. It may well run once it is started',
    matches: wentDown('back-off'),
    fix: inThatWorkload(
      'Retry in the process, also at its start, and keep Redis out of its liveness probe',
    ),
    narrow: without('livenessProbe', ofDownWorkload, 'Retry in the process, also at its start'),
  },
  {
    id: 'workload-exited',
    checks: ['app-survives'],
    shownBy: 'A container exited after Redis had recovered, or is never restarted',
    explanation: 'It has exited since the fault, and does not stay up again',
    matches: wentDown('crashing'),
    fix: inThatWorkload(
      'See its last lines; it must find the current master at every start, and reconnect after an error',
    ),
  },
  {
    id: 'workload-not-ready',
    checks: ['app-survives'],
    suggestedBy:
      'A pod is not ready at the deadline, or was not for as long as a master was silent',
    toDecide: "see whether the pod's log or Events name Redis as the reason",
    explanation: 'Redis has recovered, but the pod is not ready again',
    matches: wentDown('not-ready'),
    fix: inThatWorkload(
      'If its readiness probe uses Redis, give that connection a timeout and reconnect to the current master',
    ),
    narrow: without('readinessProbe', ofDownWorkload, "See the pod's Events and last lines"),
  },
  {
    id: 'workload-refused',
    checks: ['app-survives'],
    headline: 'Redis kept refusing one of your workloads',
    shownBy: "A pod's own log shows that Redis still refuses its commands after the recovery",
    explanation: 'Redis is healthy, but answers this client with an error',
    matches: wentDown('refused'),
    fix: inThatWorkload("Correct what the error in the client's log names"),
    narrow: (_, __, symptoms) => {
      const error = symptomsOfKind(symptoms, 'workload-down')[0]?.error;
      return error ? inThatWorkload(afterRefusal(error)) : null;
    },
  },
] as const satisfies readonly Cause[];
