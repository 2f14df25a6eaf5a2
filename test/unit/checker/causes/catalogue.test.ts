import { describe, expect, test } from 'vitest';
import type { CauseContext } from '../../../../src/checker/causes/context.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';
import type { Symptom } from '../../../../src/model/verdict/symptom.ts';
import type { Violation } from '../../../../src/model/verdict/violation.ts';
import { symptomsInMessage } from '../../../../src/stored/migrate.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { sentinelView } from '../../topology/replication-world.ts';
import { viewEvent } from '../script-cluster.ts';
import { idOf, ipOf } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import { causeOf, explained, failed, noDiagnosis } from './build-context.ts';
import { scripts } from './role-script.ts';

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
  kind: 'sentinel-count',
  sentinel: 's',
  name: 'm',
  there: 2,
  knows,
  astray,
});
const twice: Violation = {
  kind: 'listed-twice',
  sentinel: 's',
  name: 'm',
  pod: 'r-0',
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
const lost: Symptom = { kind: 'lost', copied: false, atUs: 9e6 };
const dials: Symptom = {
  kind: 'dials-elsewhere',
  pod: 'x',
  dialled: 'y:6379',
  node: node(1),
  right: [],
};
const linkDown: Symptom = { kind: 'link-down', pod: 'x', master: 'y', link: 'down' };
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
const rolled = indexedFault({
  name: 'rolling-restart',
  targets: indexedFault().targets.flatMap((one) => [one, { ...one, pod: 'redis-1' }]),
});
const allDeleted = indexedFault({ name: 'all-delete' });
/** A failure with the canaries missing that these owners had, after a fault that also emptied its own master. */
function missingKeys(
  name: string,
  id: CheckId,
  change: { fault?: IndexedFault; also?: readonly Finding[]; owners?: readonly number[] },
  cause: string,
): [name: string, finding: Finding, change: Partial<CauseContext>, cause: string] {
  const { owners = [1, 2], also = [], fault = indexedFault() } = change;
  const gone = owners.map((owner): Symptom => ({ kind: 'key-missing', owner: idOf(owner) }));
  const kept = failed('data-kept', ...gone);
  const finding = id === 'data-kept' ? kept : failed(id, lost);
  return [`${id}: ${name}`, finding, { wiped: true, fault, findings: [kept, ...also] }, cause];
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

describe('the evidence decides the cause', () => {
  test.each<[name: string, finding: Finding, change: Partial<CauseContext>, cause: string | null]>([
    [
      'no replica in sync',
      failed('topology-formed', { kind: 'lonely-slots', pod: 'x', slots: '7' }),
      {},
      'no-replicas',
    ],
    ['no replicas', failed('topology-formed', { kind: 'no-replicas' }), {}, 'no-replicas'],
    ['its link is down', failed('topology-formed', linkDown), {}, 'replica-cannot-sync'],
    [
      'Sentinels that never agreed',
      failed('topology-formed', { kind: 'sentinels-unformed' }),
      {},
      null,
    ],
    [
      'Sentinels that each have their own name for the master',
      failed('topology-formed', { kind: 'knows-no-master', sentinel: 's', name: 'm' }),
      {},
      'sentinel-master-names-differ',
    ],
    [
      'Sentinels that are kept apart',
      failed('topology-formed', {
        kind: 'below-quorum',
        sentinel: 's',
        reaches: 0,
        quorum: 2,
      }),
      {},
      'sentinels-below-quorum',
    ],
    [
      'a Sentinel that never gets through to its master',
      failed('topology-formed', {
        kind: 'master-flags',
        sentinel: 'redis-0/sentinel',
        name: 'mymaster',
        flags: ['disconnected', 's_down'],
      }),
      {
        world: {
          ...emptyWorld,
          sentinels: new Map([['s', sentinelView(0, 0, { flags: ['master', 's_down'] })]]),
        },
      },
      'sentinel-cannot-reach-master',
    ],
    [
      'a command that was renamed away',
      failed('topology-formed', { kind: 'command-missing' }),
      {},
      'command-missing',
    ],
    [
      'two words for an address',
      failed('topology-formed', { kind: 'space-in-address' }),
      {},
      'space-in-announced-address',
    ],
    [
      'nodes that met and got no slots',
      failed('topology-formed', { kind: 'no-slots-assigned' }),
      {},
      'no-slots-assigned',
    ],
    ['nodes that never met', failed('topology-formed', { kind: 'unformed' }), {}, null],
    [
      'a Service over several pods',
      failed('endpoint-follows-master', service('10.0.0.1', '10.0.0.2')),
      {},
      'service-selects-replicas',
    ],
    [
      'a Service that stayed',
      failed('endpoint-follows-master', service('10.0.0.2')),
      {},
      'service-not-updated',
    ],
    [
      'ended by the kubelet, again and again',
      failed('topology-formed', crash('stopped')),
      {},
      'container-killed',
    ],
    ['out of memory', failed('topology-formed', crash('memory')), {}, 'container-oom-killed'],
    [
      'killed with an append-only file, and empty all the same',
      failed('data-kept'),
      {
        wiped: true,
        killed: { pod: 'redis-0', afterMs: 30_100 },
        persistence: { appendOnly: true, hasClaim: false, lostPower: false },
      },
      'master-restarted-empty',
    ],
    [
      'killed after its whole grace period, and empty after it',
      failed('data-kept'),
      { wiped: true, killed: { pod: 'redis-0', afterMs: 30_100 } },
      'killed-after-grace-period',
    ],
    [
      'empty, because the kubelet had ended the replicas too',
      failed('data-kept'),
      {
        wiped: true,
        promoted: true,
        findings: [
          { ...failed('topology-converged', { kind: 'others-killed' }), verdict: 'inconclusive' },
        ],
      },
      'all-copies-stopped',
    ],
    ...[
      { name: 'restartOfAll', cause: 'no-copy-persisted' },
      { name: 'failover', cause: 'empty-replica-promoted' },
    ].map(({ name, cause }) => [
      `empty after ${name}, without a claim`,
      failed('data-kept'),
      {
        wiped: true,
        promoted: true,
        roles: scripts[name],
        persistence: { hasClaim: false },
      },
      cause,
    ]),
    [
      'written to the old master, which came back as one',
      failed('counter-continuity', { kind: 'inconsistent-values', atUs: 21e6 }),
      { roles: scripts.twoMasters },
      'writes-to-old-master',
    ],
    [
      'replaced before it had ended, and empty after it',
      failed('data-kept'),
      { wiped: true, overlapped: true },
      'replacement-started-early',
    ],
    [
      'killed after its whole grace period, and its last writes with it',
      failed('counter-continuity', lost),
      { killed: { pod: 'redis-0', afterMs: 30_100 }, roles: scripts.restart },
      'killed-after-grace-period',
    ],
    [
      'a proxy that never finds the returned master',
      failed('outage-within-budget', { kind: 'outage-after-return' }),
      { throughProxy: true },
      'proxy-misses-master',
    ],
    [
      'the same outage without a proxy',
      failed('outage-within-budget', { kind: 'outage-after-return' }),
      {},
      'app-never-recovers',
    ],
    [
      'an app that its liveness probe restarts',
      failed('outage-within-budget'),
      { app: { kind: 'restarted', pod: 'web-1', exitCode: 137 } },
      'app-restarted',
    ],
    [
      'an app that crashes',
      failed('outage-within-budget'),
      { app: { kind: 'restarted', pod: 'web-1', exitCode: 1 } },
      'app-crashed',
    ],
    [
      'copies of an app that count on their own',
      failed('counter-continuity', { kind: 'inconsistent-values' }),
      { findings: [failed('linearizable', { kind: 'duplicate-value' })] },
      'app-returns-duplicate-values',
    ],
    [
      'a lost write whose number was given again',
      failed('counter-continuity', { kind: 'inconsistent-values' }, lost),
      { findings: [failed('linearizable', { kind: 'duplicate-value' })] },
      'asynchronous-replication',
    ],
    [
      'a container without a server',
      failed('topology-formed', {
        kind: 'unreachable',
        server: 'redis-0',
        ready: false,
        error: 'ECONNREFUSED',
      }),
      {},
      'server-not-listening',
    ],
    [
      'a server in protected mode',
      failed('topology-formed', {
        kind: 'no-answer',
        server: 'redis-0',
        status: 'refused',
        error: 'DENIED Redis is running in protected mode',
      }),
      {},
      'protected-mode',
    ],
    [
      'a pod that is never ready',
      failed('topology-formed', {
        kind: 'pod-not-ready',
        pod: 'redis-0',
        phase: 'Running',
        reason: null,
      }),
      {},
      'pod-never-ready',
    ],
    ...(['identity-kept', 'slots-covered', 'replication-restored', 'one-owner'] as const).map(
      (id): [string, Finding, Partial<CauseContext>, string] => [
        `${id}: nodes that left the cluster when they stopped`,
        failed(id),
        { violations: [{ kind: 'node-count', pod: 'redis-0', knows: 3, expected: 6 }] },
        'node-removed',
      ],
    ),
    [
      'slots that a repair gave to another shard',
      failed('counter-continuity', lost),
      {
        wiped: true,
        promoted: true,
        findings: [failed('data-kept', { kind: 'key-missing', owner: idOf(1), moved: true })],
      },
      'slots-reassigned',
    ],
    [
      'an app rejected for maxclients',
      failed('outage-within-budget', { kind: 'outage-after-return' }),
      { atMaxClients: true },
      'maxclients-reached',
    ],
    [
      'a replica that its master has no room for',
      failed('replication-restored', linkDown),
      { atMaxClients: true },
      'maxclients-reached',
    ],
    [
      'an app whose readiness probe takes it away',
      failed('outage-within-budget'),
      { app: { kind: 'out-of-service', forMs: 9000 } },
      'app-not-ready',
    ],
    [
      'no promotion, whatever became of the app',
      failed('outage-within-budget'),
      {
        app: { kind: 'restarted', pod: 'web-1', exitCode: 137 },
        findings: [failed('promotion')],
      },
      'no-promotion',
    ],
    [
      'no promotion, because the voters were restarted',
      failed('promotion'),
      { findings: [failed('topology-converged', { kind: 'others-killed' })] },
      'healthy-servers-stopped',
    ],
    ['too few', failed('topology-formed', { kind: 'too-few-servers' }), {}, 'too-few-servers'],
    [
      'clients that are told no address',
      failed('topology-formed', astray(':6379')),
      {},
      'no-endpoint-announced',
    ],
    [
      'clients that are told a wrong address',
      failed('topology-formed', astray('10.0.0.9:6379')),
      {},
      'unreachable-announced-address',
    ],
    [
      'stopped by a probe',
      failed('topology-formed', crash('ended')),
      {},
      'container-exits-cleanly',
    ],
    [
      'a master that came back as one',
      failed('replication-restored', { kind: 'too-few-replicas', now: 1, before: 2 }),
      { violations: [{ kind: 'too-many-masters', pods: ['a', 'b'], wanted: 1 }] },
      'old-master-not-demoted',
    ],
    [
      'a replica that had it',
      failed('counter-continuity', lost, { kind: 'lost', copied: true }),
      {},
      'replicated-write-lost',
    ],
    ['crashed', failed('topology-formed', crash('failed')), {}, 'container-crashes'],
    [
      'Sentinels that name two',
      failed('topology-formed', { kind: 'sentinels-disagree', name: 'm', sides: [] }),
      {},
      null,
    ],
    [
      'a master of a name alone',
      failed('topology-formed', { kind: 'lonely-master', master: 'r-0', name: 'm' }),
      {},
      'no-replicas',
    ],
    [
      'two masters',
      failed('single-master', { kind: 'too-many-masters', pods: [], wanted: 1 }),
      {},
      'old-master-not-demoted',
    ],
    [
      'numbers given again, by a master that outlived its failover',
      failed('linearizable', { kind: 'duplicate-value', atUs: 8e6 }),
      { roles: scripts.handover },
      'handover-without-write-pause',
    ],
    [
      'numbers given again, by a master beside the one that was promoted',
      failed('counter-continuity', { kind: 'duplicate-value' }),
      {
        findings: [
          failed('endpoint-follows-master', {
            kind: 'wrote-to-old-master',
            stays: false,
            atUs: 22e6,
          }),
        ],
        roles: scripts.twoMasters,
      },
      'writes-to-old-master',
    ],
    [
      'a replica that dials an address that no pod has',
      failed('replication-restored', { ...linkDown, astray: true }),
      {},
      'replica-follows-missing-master',
    ],
    ['no master', failed('single-master', { kind: 'no-master' }), {}, null],
    [
      'an address that no pod has',
      failed('sentinels-agree', { kind: 'named-astray', name: 'm', who: 'x' }),
      {},
      'sentinel-names-old-address',
    ],
    ['a Sentinel that disagrees', failed('sentinels-agree'), {}, null],
    [
      'no write while it was away',
      failed('outage-within-budget', { kind: 'no-writes-while-degraded' }),
      { diagnosis: { ...noDiagnosis, errors: [{ name: 'NOREPLICAS', count: 9, pods: [] }] } },
      'new-master-needs-replica',
    ],
    [
      'the same without NOREPLICAS',
      failed('outage-within-budget', { kind: 'no-writes-while-degraded' }),
      { app: { kind: 'out-of-service', forMs: 9000 } },
      null,
    ],
    ['a stale Sentinel', failed('no-ghosts', known(3)), {}, 'stale-sentinel-entries'],
    [
      'a stale Sentinel in place of another',
      failed('no-ghosts', known(2, 'x:1')),
      {},
      'stale-sentinel-entries',
    ],
    ['a Sentinel too few', failed('no-ghosts', known(1)), {}, 'sentinel-unknown-to-peers'],
    [
      'Several Sentinels have the same id',
      failed('topology-formed', { kind: 'same-sentinel-id', sentinels: ['a', 'b'], id: '1' }),
      {},
      'duplicate-sentinel-id',
    ],
    ['one server taken for two', failed('no-ghosts', twice), {}, 'server-listed-twice'],
    [
      'a replica that follows itself, because it is taken for two',
      failed('replication-restored', { kind: 'follows-itself', pod: 'r-0', address: 'y:1' }),
      { violations: [twice] },
      'server-listed-twice',
    ],
    ['something else', failed('topology-formed', { kind: 'no-master' }), {}, null],
    [
      'a placeholder',
      failed('ip-rewrite'),
      { violations: [own('{POD_IP}:6379')] },
      'placeholder-address',
    ],
    [
      'five octets',
      failed('ip-rewrite'),
      { violations: [own('10.0.0.1.1:6379')] },
      'partial-address-rewrite',
    ],
    [
      'a good address is neither',
      failed('ip-rewrite'),
      { violations: [own('10.0.9.9:6379')] },
      null,
    ],
    [
      'the old address',
      failed('ip-rewrite'),
      { violations: [own(`${ipOf(0)}:6379`)] },
      'address-not-rewritten',
    ],
    [
      'the old address, which its peers have too',
      failed('topology-converged'),
      { violations: [own(`${ipOf(0)}:6379`), peer('redis-1', 0, `${ipOf(0)}:6379`)] },
      'stale-announced-address',
    ],
    [
      'an address that only begins like it',
      failed('ip-rewrite'),
      { violations: [own(`${ipOf(0)}5:6379`)] },
      null,
    ],
    [
      'the old address, of a peer',
      failed('ip-rewrite'),
      { violations: [peer('redis-1', 0, `${ipOf(0)}:6379`)] },
      null,
    ],
    [
      'the old address without a fault',
      failed('ip-rewrite'),
      { fault: null, violations: [own(`${ipOf(0)}:6379`)] },
      null,
    ],
    ['a new node', failed('ip-rewrite'), { violations: [newNode] }, 'nodes-conf-lost'],
    [
      'all peers at one address',
      failed('ip-rewrite'),
      { violations: everyone },
      'all-addresses-rewritten',
    ],
    [
      'clients sent away',
      failed('ip-rewrite', {
        kind: 'clients-astray',
        pod: 'x',
        node: node(1),
        address: 'y',
        right: [],
      }),
      {},
      'unreachable-announced-address',
    ],
    ['a new node', failed('identity-kept'), { violations: [newNode] }, 'nodes-conf-lost'],
    [
      'one node too many',
      failed('identity-kept'),
      { violations: [{ kind: 'node-count', pod: 'redis-0', knows: 7, expected: 6 }] },
      null,
    ],
    [
      'an id that changed for another reason',
      failed('identity-kept'),
      { violations: [{ kind: 'no-node-id', pod: 'redis-0' }] },
      null,
    ],
    [
      'a new node with the data of the old one',
      failed('identity-kept'),
      { violations: [newNode, claimedTwice] },
      'nodes-conf-lost-data-kept',
    ],
    [
      'a volume that was taken',
      failed('identity-kept'),
      { violations: [newNode], fault: indexedFault({ name: 'delete-with-claim' }) },
      'volume-deleted',
    ],
    [
      'all peers at one address',
      failed('topology-converged'),
      { violations: everyone },
      'all-addresses-rewritten',
    ],
    ['a new node', failed('topology-converged'), { violations: [newNode] }, 'nodes-conf-lost'],
    [
      'every pod has a stale peer',
      failed('topology-converged'),
      { violations: stale, fault: indexedFault({ expectation: shards(1) }) },
      'all-addresses-changed',
    ],
    [
      'one pod has a stale peer',
      failed('topology-converged'),
      { violations: stale.slice(1), fault: indexedFault({ expectation: shards(1) }) },
      null,
    ],
    [
      'the only pod has a stale peer',
      failed('topology-converged'),
      {
        violations: stale.slice(1),
        fault: indexedFault({ expectation: { ...shards(1), ids: new Map([['redis-1', 'b']]) } }),
      },
      null,
    ],
    ['without a fault', failed('topology-converged'), { violations: stale, fault: null }, null],
    [
      'not reached',
      failed('topology-converged', {
        kind: 'unreachable',
        server: 'redis-1',
        ready: true,
        error: null,
      }),
      {},
      null,
    ],
    ['both claim', failed('slots-covered', claimedTwice), {}, 'split-brain'],
    ['a new node', failed('slots-covered'), { violations: [newNode] }, 'nodes-conf-lost'],
    ['no owner', failed('slots-covered'), {}, null],
    ['dials', failed('replication-restored', dials), {}, 'replica-has-old-master-address'],
    [
      'itself',
      failed('replication-restored', { kind: 'follows-itself', pod: 'x', address: 'y' }),
      {},
      'replica-of-itself',
    ],
    [
      'dials, beside another',
      failed('replication-restored', linkDown, dials),
      {},
      'replica-has-old-master-address',
    ],
    ['dials without a fault', failed('replication-restored', dials), { fault: null }, null],
    ['a new node', failed('replication-restored'), { violations: [newNode] }, 'nodes-conf-lost'],
    ['its link', failed('replication-restored', linkDown), {}, 'replica-cannot-sync'],
    [
      'fewer',
      failed('replication-restored', { kind: 'too-few-replicas', now: 2, before: 3 }),
      {},
      null,
    ],
    [
      'no replica',
      failed('promotion'),
      { fault: indexedFault({ expectation: shards(1, 0) }) },
      'no-replica-in-sync',
    ],
    [
      'replicas that did not stand',
      failed('promotion'),
      { fault: indexedFault({ expectation: shards(1, 1, 1) }) },
      null,
    ],
    [
      'all peers at one address',
      failed('one-owner'),
      { violations: everyone },
      'all-addresses-rewritten',
    ],
    ['a new node', failed('one-owner'), { violations: [newNode] }, 'nodes-conf-lost'],
    [
      'a new node that was let in beside the old one',
      failed('identity-kept'),
      { violations: [newNode, { kind: 'node-count', pod: 'redis-1', knows: 7, expected: 6 }] },
      'old-node-not-forgotten',
    ],
    ['two values', failed('one-owner', { kind: 'split-brain' }), {}, 'split-brain'],
    [
      'an outage behind a broken Service',
      failed('outage-within-budget'),
      { findings: [failed('upgrade-accepted', { kind: 'service-broken' })] },
      'service-broken-by-upgrade',
    ],
    ['nowhere', failed('one-owner'), {}, null],
    ['master-restarted-empty', failed('data-kept'), { wiped: true }, 'master-restarted-empty'],
    [
      'promoted empty',
      failed('data-kept'),
      { wiped: true, promoted: true },
      'empty-replica-promoted',
    ],
    ['not wiped', failed('data-kept'), { promoted: true }, null],
    ...(['data-kept', 'counter-continuity', 'linearizable'] as const).flatMap((id) => [
      missingKeys('gone from two shards', id, {}, 'keys-deleted-elsewhere'),
      missingKeys('gone from two, in a rollout', id, { fault: rolled }, 'master-restarted-empty'),
      missingKeys(
        'gone from two, by a fault of all',
        id,
        { fault: allDeleted },
        'master-restarted-empty',
      ),
      missingKeys(
        'views still wrong',
        id,
        { also: [failed('one-owner')] },
        'master-restarted-empty',
      ),
      missingKeys(
        'views still wrong',
        id,
        { also: [failed('topology-converged')] },
        'master-restarted-empty',
      ),
      missingKeys('gone from one', id, { owners: [1, 1] }, 'master-restarted-empty'),
    ]),
    ['emptied', failed('counter-continuity', lost), { wiped: true }, 'master-restarted-empty'],
    [
      'given twice',
      failed('counter-continuity', { kind: 'duplicate-value' }, lost),
      {},
      'app-returns-duplicate-values',
    ],
    ['a lower one', failed('counter-continuity', { kind: 'inconsistent-values' }), {}, null],
    [
      'the tail',
      failed('counter-continuity', { kind: 'inconsistent-values' }, lost),
      {},
      'asynchronous-replication',
    ],
    ['emptied', failed('linearizable', lost), { wiped: true }, 'master-restarted-empty'],
    ['the tail', failed('linearizable', lost), {}, 'asynchronous-replication'],
    ['the order', failed('linearizable', { kind: 'inconsistent-values' }, lost), {}, null],
    [
      'the same number to two at a time',
      failed('linearizable', { kind: 'duplicate-value' }),
      {},
      'app-returns-duplicate-values',
    ],
    [
      'excess increments without a timeout',
      failed('no-duplicates', { kind: 'excess-increments', unknown: 0 }),
      {},
      'unexplained-increments',
    ],
    [
      'excess increments with a timeout',
      failed('no-duplicates', { kind: 'excess-increments', unknown: 1 }),
      {},
      'request-retried',
    ],
    [
      'the others stopped',
      failed('outage-within-budget'),
      {
        fault: indexedFault({ name: 'shard-delete', expectation: shards(1, 1, 1) }),
        clusterDown: true,
      },
      'full-coverage-required',
    ],
    [
      'no request succeeded before the fault',
      failed('outage-within-budget'),
      {
        findings: [
          failed('one-owner', { kind: 'too-few-before', acknowledged: 0 }),
          failed('load-sufficient', { kind: 'too-few-before', acknowledged: 0 }),
          failed('promotion'),
        ],
      },
      'app-never-served',
    ],
    [
      'nothing promoted',
      failed('outage-within-budget'),
      {
        findings: [
          failed('one-owner', { kind: 'too-few-before', acknowledged: 0 }),
          failed('load-sufficient', { kind: 'too-few-before', acknowledged: 1 }),
          failed('promotion'),
        ],
      },
      'no-promotion',
    ],
    [
      'promoted',
      failed('outage-within-budget'),
      { findings: [failed('one-owner'), { ...failed('promotion'), verdict: 'pass' }] },
      null,
    ],
    ['slow, without a fault', failed('outage-within-budget'), { fault: null }, null],
    [
      'a client without a password is accepted',
      failed('auth-enforced'),
      { accepted: ['no-password'] },
      'password-not-required',
    ],
    ['a check without causes', failed('load-sufficient'), {}, null],
  ])('%s', (_, finding, change, cause) => {
    expect(causeOf(finding, change)).toBe(cause);
  });

  test.each(['pass', 'inconclusive'] as const)('a finding that is %s gets no cause', (verdict) => {
    const finding = { ...failed('auth-enforced'), verdict };
    expect(explained(finding, { accepted: ['no-password'] })).toEqual(finding);
  });
});

test('cluster-replica-no-failover is named only when the replicas have that flag', () => {
  const quiet = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
  const withFlags = (...flags: readonly string[]) => {
    const event = viewEvent(3, 0, quiet, (_pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((line) =>
        line.flags.includes('myself') ? { ...line, flags: [...line.flags, ...flags] } : line,
      ),
    }));
    const views = new Map(event.kind === 'view' ? [[event.view.uid, event.view]] : []);
    return causeOf(failed('promotion'), {
      fault: indexedFault({ before: { ...emptyWorld, views } }),
    });
  };
  expect(withFlags('nofailover')).toBe('replica-no-failover');
  expect(withFlags()).toBeNull();
});

test('a script with CRLF line endings is named as the cause of its crash', () => {
  const crash = 'pod redis-0: redis crashed: Error, exit code 127, 2 restarts';
  const of = (message: string) =>
    explained(failed('topology-formed', ...symptomsInMessage(message)));
  expect(of(`${crash}; start.sh in ConfigMap redis has CRLF line ends`)).toMatchObject({
    cause: { id: 'crlf-script' },
    why: expect.stringContaining('start.sh in ConfigMap redis'),
  });
  expect(of(crash).cause?.id).toBe('container-crashes');
});

test.each([
  ['create', 1, 'forming-job-fails'],
  ['migrate', 1, 'pod-never-ready'],
  ['create', 6, 'pod-never-ready'],
])('with a failing Job %s and %i known nodes, the cause is %s', (workload, known, cause) => {
  const quiet = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
  const event = viewEvent(3, 0, quiet, (_pod, _ms, server) => ({
    ...server,
    nodes: server.nodes.slice(0, known),
  }));
  const views = new Map(event.kind === 'view' ? [[event.view.uid, event.view]] : []);
  const exit = { part: 'other', workload, exitCode: 1, restarts: 2, lines: [], warnings: [] };
  const context = {
    world: { ...emptyWorld, views },
    diagnosis: { ...noDiagnosis, exits: [exit] },
    declared: { workloads: [], blockedLinks: [], formingJobs: ['create'] },
  } as unknown as Partial<CauseContext>;
  const unready = { kind: 'pod-not-ready', pod: 'r-0', phase: 'Running', reason: null } as const;
  expect(causeOf(failed('topology-formed', unready), context)).toBe(cause);
});

test('the fix for a Service that went astray is at that Service', () => {
  const places = ['m', 'other'].map((workload) => ({
    anchor: 'service' as const,
    workload,
    place: { object: `Service ${workload}` },
  }));
  const { fix } = explained(failed('endpoint-follows-master', service('10.0.0.2')), { places });
  expect(fix?.place).toEqual({ object: 'Service m' });
});
