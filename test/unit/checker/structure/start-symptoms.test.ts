import { describe, expect, test } from 'vitest';
import {
  crashSymptom,
  replySymptoms,
  unreadySymptoms,
} from '../../../../src/expectations/start-symptoms.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { Symptom } from '../../../../src/model/verdict/symptom.ts';
import { symptomsInMessage } from '../../../../src/stored/migrate.ts';
import { idOf } from '../script-plan.ts';

const crash = (how: 'ended' | 'stopped' | 'memory' | 'failed'): Symptom => ({
  kind: 'crash-loop',
  how,
});

describe('a start that failed', () => {
  test.each<[message: string, ...symptoms: readonly Symptom[]]>([
    ['the master of m has no replica in sync', { kind: 'no-replicas' }],
    ['the cluster has no replicas, so nothing can be promoted', { kind: 'no-replicas' }],
    ['redis-1 has its link to redis-0 down', { kind: 'no-replicas' }],
    ['redis crashed: Completed, exit code 0, 2 restarts', crash('ended')],
    ['redis CrashLoopBackOff, 1 restarts; last exit: Completed, code 0', crash('ended')],
    ['redis crashed: OOMKilled, exit code 137, 2 restarts', crash('memory')],
    ['redis crashed: Error, exit code 143, 2 restarts', crash('stopped')],
    ['redis crashed: Error, exit code 1, 2 restarts', crash('failed')],
    ['3 restarts', crash('failed')],
    ['a cluster needs at least 3 masters', { kind: 'too-few-servers' }],
    ['waited 65000 ms for the Sentinel set-up to be formed', { kind: 'sentinels-unformed' }],
    [
      'waited 65000 ms for every view right; last seen: redis-0/sentinel flags the master of m disconnected',
      { kind: 'sentinels-unformed' },
    ],
    [
      "waited 32508 ms for the observer to reach every Redis pod; last seen: rc-0: ERR unknown command 'CLUSTER', with args",
      { kind: 'command-missing' },
    ],
    ['Forming did not succeed', { kind: 'unformed' }],
    ['waited 1m5s for the slots to have a master', { kind: 'unformed' }],
    [
      'forming (by self) did not succeed: waited 1m41s; last seen: 0 slots served; redis-0 knows 6, redis-1 knows 6',
      { kind: 'no-slots-assigned' },
    ],
    ['waited to be formed; last seen: 0 slots served; redis-0 knows 1', { kind: 'unformed' }],
    [
      `redis-0: CLUSTER NODES line 1: expected a master id or - in '${idOf(0)} 10.0.0.1 :6379@16379 myself,master - 0 0 0 connected'`,
      { kind: 'space-in-address' },
    ],
    [`CLUSTER NODES line 1: cut off in '${idOf(0)} 10.0.0.1:6379@16379 myself,master'`],
    ['hm'],
    ['platform-redis-0 is not ready'],
  ])('an old report: %s', (message, ...symptoms) => {
    expect(symptomsInMessage(message)).toEqual(symptoms);
    const ofReply = symptoms.filter(({ kind }) =>
      ['command-missing', 'space-in-address'].includes(kind),
    );
    expect(replySymptoms([message])).toEqual(ofReply);
  });

  const container = (reason: string | null, exit: string | null, code = 1): ContainerState => ({
    name: 'redis',
    image: 'redis',
    state: 'waiting',
    ready: false,
    restarts: 2,
    exitCode: null,
    reason,
    message: null,
    lastExit: exit === null ? null : { reason: exit, exitCode: code },
  });
  test.each<[ContainerState, Symptom]>([
    [container('CrashLoopBackOff', 'Completed', 0), crash('ended')],
    [container(null, 'Completed', 0), crash('ended')],
    [container('CrashLoopBackOff', 'OOMKilled', 137), crash('memory')],
    [container('OOMKilled', null), crash('memory')],
    [container('CrashLoopBackOff', 'Error', 137), crash('stopped')],
    [container('CrashLoopBackOff', 'Error', 143), crash('stopped')],
    [container('CrashLoopBackOff', 'Error', 1), crash('failed')],
    [container('CreateContainerError', null), crash('failed')],
  ])('a container that ends: %o', (state, symptom) => {
    expect(crashSymptom(state)).toEqual(symptom);
  });

  test('an unready pod has a crash symptom only if its reason is a crash', () => {
    expect(unreadySymptoms('OOMKilled')).toEqual([crash('memory')]);
    expect(unreadySymptoms('CrashLoopBackOff')).toEqual([crash('failed')]);
    expect(unreadySymptoms('ContainersNotReady')).toEqual([]);
    expect(unreadySymptoms(null)).toEqual([]);
  });
});
