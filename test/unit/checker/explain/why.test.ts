import { describe, expect, test } from 'vitest';
import {
  type Circumstances,
  circumstancesOf,
} from '../../../../src/checker/causes/circumstances.ts';
import { withWhy } from '../../../../src/checker/causes/why.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import {
  crashSymptom,
  symptomsInMessage,
  unreadySymptoms,
} from '../../../../src/checker/structure/start-symptoms.ts';
import type { CheckId, Finding } from '../../../../src/model/finding.ts';
import type { ContainerState } from '../../../../src/model/pod.ts';
import type { Symptom } from '../../../../src/model/symptom.ts';
import type { Violation } from '../../../../src/model/violation.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, victim } from '../script-plan.ts';
import { faultStory } from '../small-story.ts';

const red = (id: CheckId, ...symptoms: readonly Symptom[]): Finding => ({
  id,
  verdict: 'fail',
  expected: '',
  observed: '',
  evidence: [],
  symptoms,
});
const node = (index: number, pod: string | null = null) => ({ id: idOf(index), pod });
const own = (address: string): Violation => ({
  kind: 'own-address',
  pod: 'redis-0',
  own: address,
  right: ['10.0.0.1:6379'],
});
const peer = (pod: string, index: number, address: string): Violation => ({
  kind: 'peer-address',
  pod,
  node: node(index, `redis-${index}`),
  address,
  right: [`10.0.0.${index}:6379`],
});
const astray = (address: string): Violation =>
  ({ ...peer('redis-1', 0, address), kind: 'clients-astray' }) as Violation;
const known = (knows: number, ...astray: readonly string[]): Violation => ({
  ...{ kind: 'sentinel-count', sentinel: 's', name: 'm', there: 2 },
  ...{ knows, astray },
});
const twice: Violation = {
  ...{ kind: 'listed-twice', sentinel: 's', name: 'm', pod: 'r-0' },
  addresses: ['x:1', 'y:1'],
};
const claimedTwice: Violation = { kind: 'slots-claimed-twice', pods: ['a', 'b'], slots: '1' };
const service = (...addresses: readonly string[]): Symptom => ({
  kind: 'service-astray',
  service: 'm',
  addresses,
  pod: 'r-0',
  ips: ['10.0.0.1'],
});
const crash = (how: 'ended' | 'stopped' | 'memory' | 'failed'): Symptom => ({
  kind: 'crash-loop',
  how,
});
const lost: Symptom = { kind: 'lost', copied: false };
const dials: Symptom = {
  kind: 'dials-elsewhere',
  pod: 'x',
  dialled: 'y:6379',
  node: node(1),
  right: [],
};
const linkDown: Symptom = { kind: 'link-down', pod: 'x', master: 'y', link: 'down' };
const symptoms = (change: Partial<Circumstances> = {}): Circumstances => ({
  fault: faultStory(),
  wrong: [],
  findings: [],
  wiped: false,
  promoted: false,
  handedOver: false,
  overlapped: false,
  crowded: false,
  writableReplica: false,
  twoMasters: false,
  killed: null,
  app: null,
  ...change,
});
const why = (finding: Finding, change: Partial<Circumstances> = {}) =>
  withWhy(finding, symptoms(change)).why ?? null;
const shards = (...replicas: readonly number[]) => ({
  ids: new Map([0, 1].map((index) => [`redis-${index}`, idOf(index)])),
  nodeCount: 2,
  shards: replicas.map((count) => ({
    name: '0-5460',
    masterId: 'm',
    replicas: count,
    members: [],
  })),
});
const allDeleted = faultStory({ name: 'all-delete' });
/** Red, with the canaries gone that these owners had, after a fault that also emptied its own master. */
function vanished(
  name: string,
  id: CheckId,
  change: { fault?: IndexedFault; also?: readonly Finding[]; owners?: readonly number[] },
  words: string,
): [name: string, finding: Finding, change: Partial<Circumstances>, words: string] {
  const { owners = [1, 2], also = [], fault = faultStory() } = change;
  const gone = owners.map((owner): Symptom => ({ kind: 'key-missing', owner: idOf(owner) }));
  const kept = red('data-kept', ...gone);
  const finding = id === 'data-kept' ? kept : red(id, lost);
  return [`${id}: ${name}`, finding, { wiped: true, fault, findings: [kept, ...also] }, words];
}
const newNode: Violation = {
  kind: 'other-node',
  pod: 'redis-0',
  id: idOf(8),
  was: idOf(0),
  as: null,
};
const everyone = [peer('redis-0', 1, '10.0.0.1:6379'), peer('redis-0', 2, '10.0.0.1:6379')];
const stale = [0, 1].map((index) => peer(`redis-${index}`, 2, `10.0.9.${index}:6379`));

describe('what a red means is told by its signature', () => {
  test.each<[name: string, finding: Finding, change: Partial<Circumstances>, words: string | null]>(
    [
      [
        'no replica in sync',
        red('topology-formed', { kind: 'lonely-slots', pod: 'x', slots: '7' }),
        {},
        'cannot be replaced',
      ],
      ['no replicas', red('topology-formed', { kind: 'no-replicas' }), {}, 'cannot be replaced'],
      ['its link is down', red('topology-formed', linkDown), {}, 'cannot be replaced'],
      [
        'Sentinels that never agreed',
        red('topology-formed', { kind: 'sentinels-unformed' }),
        {},
        'never agreed on a master',
      ],
      [
        'Sentinels that each have their own name for the master',
        red('topology-formed', { kind: 'knows-no-master', sentinel: 's', name: 'm' }),
        {},
        'under the same name',
      ],
      [
        'Sentinels that are kept apart',
        red('topology-formed', {
          ...{ kind: 'below-quorum', sentinel: 's' },
          ...{ reaches: 0, quorum: 2 },
        }),
        {},
        'a NetworkPolicy that does not let port 26379 in',
      ],
      [
        'a Sentinel that never gets through to its master',
        red('topology-formed', {
          kind: 'master-flags',
          sentinel: 'redis-0/sentinel',
          name: 'mymaster',
          flags: ['disconnected', 's_down'],
        }),
        {},
        'use a wrong password',
      ],
      [
        'a command that was renamed away',
        red('topology-formed', { kind: 'command-missing' }),
        {},
        'rename-command',
      ],
      [
        'two words for an address',
        red('topology-formed', { kind: 'space-in-address' }),
        {},
        'Announce the first word alone',
      ],
      [
        'nodes that met and got no slots',
        red('topology-formed', { kind: 'no-slots-assigned' }),
        {},
        'none got slots',
      ],
      [
        'nodes that never met',
        red('topology-formed', { kind: 'unformed' }),
        {},
        'the others cannot reach them',
      ],
      [
        'a Service over several pods',
        red('endpoint-follows-master', service('10.0.0.1', '10.0.0.2')),
        {},
        'selects more pods than the master',
      ],
      [
        'a Service that stayed',
        red('endpoint-follows-master', service('10.0.0.2')),
        {},
        'did not follow the failover',
      ],
      [
        'ended by the kubelet, again and again',
        red('topology-formed', crash('stopped')),
        {},
        'The kubelet stops a server again and again',
      ],
      ['out of memory', red('topology-formed', crash('memory')), {}, 'more memory than its limit'],
      [
        'killed after its whole grace period, and empty after it',
        red('data-kept'),
        { wiped: true, killed: { pod: 'redis-0', afterMs: 30_100 } },
        'redis-0 did not stop when it was told to. The kubelet killed it after its whole grace period (30.1s)',
      ],
      [
        'empty, because the kubelet had ended the replicas too',
        red('data-kept'),
        {
          ...{ wiped: true, promoted: true },
          findings: [
            { ...red('topology-converged', { kind: 'others-killed' }), verdict: 'inconclusive' },
          ],
        },
        'They held the data in memory only',
      ],
      [
        'written to the old master, which came back as one',
        red('counter-continuity', { kind: 'inconsistent-values' }),
        { twoMasters: true },
        'until it was made a replica was thrown away',
      ],
      [
        'replaced before it had ended, and empty after it',
        red('data-kept'),
        { wiped: true, overlapped: true },
        'A Deployment does not wait for that end',
      ],
      [
        'killed after its whole grace period, and its last writes with it',
        red('counter-continuity', lost),
        { killed: { pod: 'redis-0', afterMs: 30_100 } },
        'SIGTERM does not reach the server',
      ],
      [
        'an app that its liveness probe restarts',
        red('outage-within-budget'),
        { app: { kind: 'restarted', pod: 'web-1', exitCode: 137 } },
        'their liveness probe fails while Redis fails over',
      ],
      [
        'an app that crashes',
        red('outage-within-budget'),
        { app: { kind: 'restarted', pod: 'web-1', exitCode: 1 } },
        'crashed during the fault (web-1, exit code 1)',
      ],
      [
        'copies of an app that count on their own',
        red('counter-continuity', { kind: 'inconsistent-values' }),
        { findings: [red('linearizable', { kind: 'duplicate-value' })] },
        'each copy of the app counts on its own',
      ],
      [
        'a lost write whose number was given again',
        red('counter-continuity', { kind: 'inconsistent-values' }, lost),
        { findings: [red('linearizable', { kind: 'duplicate-value' })] },
        'before its replica has it',
      ],
      [
        'a container without a server',
        red('topology-formed', {
          kind: 'unreachable',
          server: 'redis-0',
          ready: false,
          error: 'ECONNREFUSED',
        }),
        {},
        'no Redis server listens in it',
      ],
      [
        'a server in protected mode',
        red('topology-formed', {
          ...{ kind: 'no-answer', server: 'redis-0', status: 'refused' },
          error: 'DENIED Redis is running in protected mode',
        }),
        {},
        'turns away everybody outside its own pod',
      ],
      [
        'a pod that is never ready',
        red('topology-formed', {
          kind: 'pod-not-ready',
          pod: 'redis-0',
          phase: 'Running',
          reason: null,
        }),
        {},
        'the readiness probe fails for good',
      ],
      ...(['identity-kept', 'slots-covered', 'replication-restored', 'one-owner'] as const).map(
        (id): [string, Finding, Partial<Circumstances>, string] => [
          `${id}: nodes that left the cluster when they stopped`,
          red(id),
          { wrong: [{ kind: 'node-count', pod: 'redis-0', knows: 3, expected: 6 }] },
          'taken out of the cluster',
        ],
      ),
      [
        'slots that a repair gave to another shard',
        red('counter-continuity', lost),
        {
          wiped: true,
          promoted: true,
          findings: [red('data-kept', { kind: 'key-missing', owner: idOf(1), moved: true })],
        },
        'given to a master of another shard',
      ],
      [
        'an app that servers without room for another client turn away',
        red('outage-within-budget', { kind: 'outage-after-return' }),
        { crowded: true },
        'The servers are full',
      ],
      [
        'a replica that its master has no room for',
        red('replication-restored', linkDown),
        { crowded: true },
        'The servers are full',
      ],
      [
        'an app whose readiness probe takes it away',
        red('outage-within-budget'),
        { app: { kind: 'out-of-service', forMs: 9000 } },
        'no pod of the app was in its Service',
      ],
      [
        'no promotion, whatever became of the app',
        red('outage-within-budget'),
        {
          app: { kind: 'restarted', pod: 'web-1', exitCode: 137 },
          findings: [red('promotion')],
        },
        'Nothing was promoted',
      ],
      [
        'no promotion, because the voters were restarted',
        red('promotion'),
        { findings: [red('topology-converged', { kind: 'others-killed' })] },
        'their liveness probe fails during a fail-over',
      ],
      [
        'too few',
        red('topology-formed', { kind: 'too-few-servers' }),
        {},
        'fewer Redis pods than a cluster needs',
      ],
      [
        'clients that are told no address',
        red('topology-formed', astray(':6379')),
        {},
        'unknown-endpoint',
      ],
      [
        'clients that are told a wrong address',
        red('topology-formed', astray('10.0.0.9:6379')),
        {},
        'does not lead back to them',
      ],
      [
        'stopped by a probe',
        red('topology-formed', crash('ended')),
        {},
        'a failing liveness probe',
      ],
      [
        'a master that came back as one',
        red('replication-restored', { kind: 'too-few-replicas', now: 1, before: 2 }),
        { wrong: [{ kind: 'too-many-masters', pods: ['a', 'b'], wanted: 1 }] },
        'came back as a master of its own',
      ],
      [
        'a replica that had it',
        red('counter-continuity', lost, { kind: 'lost', copied: true }),
        {},
        'A replica had copied the write',
      ],
      ['crashed', red('topology-formed', crash('failed')), {}, 'crashes again and again'],
      [
        'Sentinels that name two',
        red('topology-formed', { kind: 'sentinels-disagree', name: 'm', sides: [] }),
        {},
        'never agreed on a master',
      ],
      [
        'a master of a name alone',
        red('topology-formed', { kind: 'lonely-master', master: 'r-0', name: 'm' }),
        {},
        'cannot be replaced',
      ],
      [
        'two masters',
        red('single-master', { kind: 'too-many-masters', pods: [], wanted: 1 }),
        {},
        'Split',
      ],
      [
        'numbers given again, by a master that outlived its failover',
        red('linearizable', { kind: 'duplicate-value' }),
        { handedOver: true },
        'while the old master was still running',
      ],
      [
        'numbers given again, by a master beside the one that was promoted',
        red('counter-continuity', { kind: 'duplicate-value' }),
        {
          findings: [red('endpoint-follows-master', { kind: 'wrote-to-old-master', stays: false })],
        },
        'Two masters took writes',
      ],
      [
        'a replica that dials an address of nobody',
        red('replication-restored', { ...linkDown, astray: true }),
        {},
        'where none of these pods is any more',
      ],
      ['no master', red('single-master', { kind: 'no-master' }), {}, 'There is no master'],
      [
        'an address of nobody',
        red('sentinels-agree', { kind: 'named-astray', name: 'm', who: 'x' }),
        {},
        'where none of these pods is any more',
      ],
      ['a Sentinel that disagrees', red('sentinels-agree'), {}, 'depends on the Sentinel'],
      [
        'no write while it was away',
        red('outage-within-budget', { kind: 'no-writes-while-degraded' }),
        {},
        'NOREPLICAS',
      ],
      ['a ghost', red('no-ghosts', known(3)), {}, 'that is gone'],
      ['a ghost in place of another', red('no-ghosts', known(2, 'x:1')), {}, 'that is gone'],
      ['a Sentinel too few', red('no-ghosts', known(1)), {}, 'does not know all the others'],
      [
        'Several Sentinels have the same id',
        red('topology-formed', { kind: 'same-sentinel-id', sentinels: ['a', 'b'], id: '1' }),
        {},
        'takes the others for itself',
      ],
      ['one server taken for two', red('no-ghosts', twice), {}, 'a replica of itself'],
      [
        'a replica that follows itself, because it is taken for two',
        red('replication-restored', { kind: 'follows-itself', pod: 'r-0', address: 'y:1' }),
        { wrong: [twice] },
        'take it for two',
      ],
      ['something else', red('topology-formed', { kind: 'no-master' }), {}, null],
      [
        'a placeholder',
        red('ip-rewrite'),
        { wrong: [own('{POD_IP}:6379')] },
        'wrote its placeholder',
      ],
      [
        'five octets',
        red('ip-rewrite'),
        { wrong: [own('10.0.0.1.1:6379')] },
        'three of the four octets',
      ],
      ['a good address is neither', red('ip-rewrite'), { wrong: [own('10.0.9.9:6379')] }, null],
      [
        'the address of before',
        red('ip-rewrite'),
        { wrong: [own(`${ipOf(0)}:6379`)] },
        'No start script',
      ],
      [
        'the address of before, which its peers have too',
        red('topology-converged'),
        { wrong: [own(`${ipOf(0)}:6379`), peer('redis-1', 0, `${ipOf(0)}:6379`)] },
        'announces the address it had before',
      ],
      [
        'an address that only begins like it',
        red('ip-rewrite'),
        { wrong: [own(`${ipOf(0)}5:6379`)] },
        null,
      ],
      [
        'the address of before, of a peer',
        red('ip-rewrite'),
        { wrong: [peer('redis-1', 0, `${ipOf(0)}:6379`)] },
        null,
      ],
      [
        'the address of before without a fault',
        red('ip-rewrite'),
        { fault: null, wrong: [own(`${ipOf(0)}:6379`)] },
        null,
      ],
      ['a new node', red('ip-rewrite'), { wrong: [newNode] }, 'a new node that nobody knows'],
      ['everyone at one place', red('ip-rewrite'), { wrong: everyone }, 'rewrites every node'],
      [
        'clients sent away',
        red('ip-rewrite', {
          kind: 'clients-astray',
          pod: 'x',
          node: node(1),
          address: 'y',
          right: [],
        }),
        {},
        'Clients that ask',
      ],
      ['a new node', red('identity-kept'), { wrong: [newNode] }, 'a new node that nobody knows'],
      [
        'one node too many',
        red('identity-kept'),
        { wrong: [{ kind: 'node-count', pod: 'redis-0', knows: 7, expected: 6 }] },
        null,
      ],
      [
        'an id that changed for another reason',
        red('identity-kept'),
        { wrong: [{ kind: 'no-node-id', pod: 'redis-0' }] },
        null,
      ],
      [
        'a new node with the data of the old one',
        red('identity-kept'),
        { wrong: [newNode, claimedTwice] },
        'claims the slots of its data on its own',
      ],
      [
        'a volume that was taken',
        red('identity-kept'),
        { wrong: [newNode], fault: faultStory({ name: 'delete-with-claim' }) },
        'The fault deleted the volume too',
      ],
      [
        'everyone at one place',
        red('topology-converged'),
        { wrong: everyone },
        'rewrites every node',
      ],
      ['a new node', red('topology-converged'), { wrong: [newNode] }, 'a new node that nobody'],
      [
        'every pod has a stale peer',
        red('topology-converged'),
        { wrong: stale, fault: faultStory({ expectation: shards(1) }) },
        'needs CLUSTER MEET',
      ],
      [
        'one pod has a stale peer',
        red('topology-converged'),
        { wrong: stale.slice(1), fault: faultStory({ expectation: shards(1) }) },
        null,
      ],
      [
        'the only pod has a stale peer',
        red('topology-converged'),
        {
          wrong: stale.slice(1),
          fault: faultStory({ expectation: { ...shards(1), ids: new Map([['redis-1', 'b']]) } }),
        },
        null,
      ],
      ['without a fault', red('topology-converged'), { wrong: stale, fault: null }, null],
      [
        'not reached',
        red('topology-converged', {
          kind: 'unreachable',
          server: 'redis-1',
          ready: true,
          error: null,
        }),
        {},
        'does not answer',
      ],
      ['both claim', red('slots-covered', claimedTwice), {}, 'Split brain'],
      ['a new node', red('slots-covered'), { wrong: [newNode] }, 'a new node that nobody knows'],
      ['no owner', red('slots-covered'), {}, 'A shard has no master'],
      ['dials', red('replication-restored', dials), {}, 'dials the address'],
      [
        'itself',
        red('replication-restored', { kind: 'follows-itself', pod: 'x', address: 'y' }),
        {},
        'a replica of itself',
      ],
      ['dials, beside another', red('replication-restored', linkDown, dials), {}, 'dials the'],
      ['dials without a fault', red('replication-restored', dials), { fault: null }, null],
      ['a new node', red('replication-restored'), { wrong: [newNode] }, 'a new node that nobody'],
      ['its link', red('replication-restored', linkDown), {}, 'cannot copy from it'],
      [
        'fewer',
        red('replication-restored', { kind: 'too-few-replicas', now: 2, before: 3 }),
        {},
        null,
      ],
      [
        'no replica',
        red('promotion'),
        { fault: faultStory({ expectation: shards(1, 0) }) },
        'There was no replica in sync',
      ],
      [
        'replicas that did not stand',
        red('promotion'),
        { fault: faultStory({ expectation: shards(1, 1, 1) }) },
        'did not stand for election',
      ],
      ['everyone at one place', red('one-owner'), { wrong: everyone }, 'rewrites every node'],
      ['a new node', red('one-owner'), { wrong: [newNode] }, 'a new node that nobody knows'],
      [
        'a new node that was let in beside the old one',
        red('identity-kept'),
        { wrong: [newNode, { kind: 'node-count', pod: 'redis-1', knows: 7, expected: 6 }] },
        'CLUSTER FORGET',
      ],
      ['two values', red('one-owner', { kind: 'split-brain' }), {}, 'Split brain'],
      ['nowhere', red('one-owner'), {}, 'gets nowhere'],
      ['came back empty', red('data-kept'), { wiped: true }, 'The master came back empty'],
      ['promoted empty', red('data-kept'), { wiped: true, promoted: true }, 'had never copied'],
      ['not wiped', red('data-kept'), { promoted: true }, null],
      ...(['data-kept', 'counter-continuity', 'linearizable'] as const).flatMap((id) => [
        vanished('gone from two shards', id, {}, 'the fault did not touch'),
        vanished('gone from two, by a fault of all', id, { fault: allDeleted }, 'came back empty'),
        vanished('views still wrong', id, { also: [red('one-owner')] }, 'came back empty'),
        vanished('views still wrong', id, { also: [red('topology-converged')] }, 'came back empty'),
        vanished('gone from one', id, { owners: [1, 1] }, 'came back empty'),
      ]),
      ['emptied', red('counter-continuity', lost), { wiped: true }, 'The master came back empty'],
      [
        'given twice',
        red('counter-continuity', { kind: 'duplicate-value' }, lost),
        {},
        'Two visitors got the same number',
      ],
      ['a lower one', red('counter-continuity', { kind: 'inconsistent-values' }), {}, null],
      [
        'the tail',
        red('counter-continuity', { kind: 'inconsistent-values' }, lost),
        {},
        'before its replica has it',
      ],
      ['emptied', red('linearizable', lost), { wiped: true }, 'The master came back empty'],
      ['the tail', red('linearizable', lost), {}, 'before its replica has it'],
      ['the order', red('linearizable', { kind: 'inconsistent-values' }, lost), {}, null],
      [
        'the same number to two at a time',
        red('linearizable', { kind: 'duplicate-value' }),
        {},
        'Two visitors got the same number',
      ],
      [
        'nobody repeated',
        red('no-duplicates', { kind: 'excess-increments', unknown: 0 }),
        {},
        'nobody repeated one',
      ],
      [
        'somebody repeats',
        red('no-duplicates', { kind: 'excess-increments', unknown: 1 }),
        {},
        'repeats requests whose answer is late',
      ],
      [
        'the others stopped',
        red('outage-within-budget'),
        { fault: faultStory({ name: 'shard-delete' }) },
        'cluster-require-full-coverage',
      ],
      [
        'nobody got through',
        red('outage-within-budget'),
        {
          findings: [
            red('one-owner', { kind: 'too-few-before', acknowledged: 0 }),
            red('load-sufficient', { kind: 'too-few-before', acknowledged: 0 }),
            red('promotion'),
          ],
        },
        'even before the fault',
      ],
      [
        'nothing promoted',
        red('outage-within-budget'),
        {
          findings: [
            red('one-owner', { kind: 'too-few-before', acknowledged: 0 }),
            red('load-sufficient', { kind: 'too-few-before', acknowledged: 1 }),
            red('promotion'),
          ],
        },
        'Nothing was promoted',
      ],
      [
        'promoted',
        red('outage-within-budget'),
        { findings: [red('one-owner'), { ...red('promotion'), verdict: 'pass' }] },
        'took longer to recover than predicted',
      ],
      ['slow, without a fault', red('outage-within-budget'), { fault: null }, 'took longer'],
      ['let in', red('auth-enforced'), {}, 'requirepass is missing'],
      ['a check without signatures', red('load-sufficient'), {}, null],
    ],
  )('%s', (_, finding, change, words) => {
    const told = why(finding, change);
    if (words === null) expect(told).toBeNull();
    else expect(told).toContain(words);
  });

  test('only a red is explained', () => {
    const green: Finding = { ...red('auth-enforced'), verdict: 'pass' };
    expect(withWhy(green, symptoms())).toEqual(green);
    expect(why({ ...green, verdict: 'inconclusive' })).toBeNull();
  });

  test('the symptoms are what is wrong at the end of the span', () => {
    const part = (...wrong: readonly Violation[]) => ({
      fromUs: 0,
      toUs: 1,
      blind: false,
      violations: wrong.map((one) => ({
        check: 'identity-kept' as const,
        code: 'ID' as const,
        pod: null,
        wrong: one,
      })),
    });
    const { fault: _, wrong: __, findings: ___, ...outcome } = symptoms({ wiped: true });
    const recovery = { parts: [part(), part(newNode)], baseUs: 0, greenUs: null };
    const fault = faultStory({ targets: [victim] });
    expect(circumstancesOf(fault, recovery, [], outcome)).toEqual({
      fault,
      wrong: [newNode],
      findings: [],
      ...outcome,
    });
    expect(circumstancesOf(null, null, [], outcome).wrong).toEqual([]);
  });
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
  ])('%s', (message, ...symptoms) => {
    expect(symptomsInMessage(message)).toEqual(symptoms);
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
    [container(null, 'Completed', 0), crash('failed')],
    [container('CrashLoopBackOff', 'OOMKilled', 137), crash('memory')],
    [container('OOMKilled', null), crash('memory')],
    [container('CrashLoopBackOff', 'Error', 137), crash('stopped')],
    [container('CrashLoopBackOff', 'Error', 143), crash('stopped')],
    [container('CrashLoopBackOff', 'Error', 1), crash('failed')],
    [container('CreateContainerError', null), crash('failed')],
  ])('a container that ends: %o', (state, symptom) => {
    expect(crashSymptom(state)).toEqual(symptom);
  });

  test('a pod that is not ready tells a crash by its reason, and else none', () => {
    expect(unreadySymptoms('OOMKilled')).toEqual([crash('memory')]);
    expect(unreadySymptoms('CrashLoopBackOff')).toEqual([crash('failed')]);
    expect(unreadySymptoms('ContainersNotReady')).toEqual([]);
    expect(unreadySymptoms(null)).toEqual([]);
  });
});

test('nobody takes over where the replicas are told not to, and that is said', () => {
  const quiet = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
  const told = (...flags: readonly string[]) => {
    const event = viewEvent(3, 0, quiet, (_pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((line) =>
        line.flags.includes('myself') ? { ...line, flags: [...line.flags, ...flags] } : line,
      ),
    }));
    const views = new Map(event.kind === 'view' ? [[event.view.uid, event.view]] : []);
    return why(red('promotion'), { fault: faultStory({ before: { ...emptyWorld, views } }) });
  };
  expect(told('nofailover')).toContain('cluster-replica-no-failover is yes');
  expect(told()).toContain('did not stand for election');
});

test('a script with CRLF line ends is the cause of the crash that it makes', () => {
  const crash = 'pod redis-0: redis crashed: Error, exit code 127, 2 restarts';
  const whyOf = (message: string) => why(red('topology-formed', ...symptomsInMessage(message)));
  expect(whyOf(`${crash}; start.sh in ConfigMap redis has CRLF line ends`)).toMatch(
    /^start\.sh in ConfigMap redis has CRLF line ends.*Save it with LF/,
  );
  expect(whyOf(crash)).toMatch(/^A pod crashes again and again/);
});
