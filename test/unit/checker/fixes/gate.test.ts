import { describe, expect, test } from 'vitest';
import { expectedAndSeen, withSharedCause } from '../../../../src/checker/causes/catalogue.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { fixOf } from '../../../../src/checker/fixes/fix.ts';
import { isNoFix } from '../../../../src/checker/fixes/gate.ts';
import { askAtStart, useHostNames } from '../../../../src/checker/fixes/shared-advice.ts';
import { sentinelConf, shell } from '../../../../src/model/verdict/fix.ts';
import * as remedies from '../../../../src/remedy/remedies.ts';
import { remedy } from '../../../../src/remedy/remedy.ts';
import { replicasOf } from '../../../../src/remedy/workload.ts';
import { factsOfServers } from '../../../../src/source/server-facts.ts';
import { ownSetup } from '../../../support/own-setup.ts';
import { corrected, lintFix } from '../../../support/remedied.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
import { explained, failed, noDiagnosis } from '../causes/build-context.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';

const serversIn = (objects) => factsOfServers({ objects, selector: null });
const advising = (change, more = {}) => ({ summary: 'Change it', at: [], remedy: change, ...more });

function fixFor(advice, objects, seen = {}) {
  const context = { victimWorkloads: [], places: [], topologyVariant: null, ...seen };
  return fixOf(advice, { servers: serversIn(objects), ...context });
}

function expectWithheld(fix, reason) {
  expect(fix).toEqual({ summary: expect.stringMatching(reason), withheld: expect.any(String) });
  expect(isNoFix(fix)).toBe(true);
}

const withImage = (image, objects) =>
  JSON.parse(JSON.stringify(objects).replaceAll('redis:8.0', image));
const watched = { sentinel: ['sentinel monitor main cache-0.cache-pods 6379 2'], replicas: 3 };
const reporting = (...all) => ({
  reported: all.map((settings, at) => ({
    pod: `cache-${at}`,
    workload: 'cache',
    role: 'master',
    settings,
  })),
});

describe('a fix that is in force', () => {
  const advice = advising(remedies.partialCoverage);
  const name = 'cluster-require-full-coverage';
  const [set, unset] = [[`${name} no`], []].map((conf) => ownSetup('command', { conf }));

  test('by the manifests is withheld, and one that is not is printed', () => {
    expectWithheld(fixFor(advice, set), /manifests have the right cluster-require/);
    expect(fixFor(advice, unset).remedy.id).toBe('partial-coverage');
  });

  test('by the answers of all servers is withheld', () => {
    const [no, yes] = [{ [name]: 'no' }, { [name]: 'yes' }];
    expectWithheld(fixFor(advice, unset, reporting(no, no)), /servers run with .* no already/);
    expect(fixFor(advice, unset, reporting(no, yes)).remedy.id).toBe('partial-coverage');
  });

  test("is not withheld for the answers of another workload's servers", () => {
    const reported = reporting({ [name]: 'no' }).reported.map((one) => ({
      ...one,
      workload: 'other',
    }));
    expect(fixFor(advice, unset, { reported }).remedy.id).toBe('partial-coverage');
  });

  test('is printed if its caveat asks for more than the servers have', () => {
    const withCaveat = remedy({ id: 'more', title: 'More' }, shell('true'), (setup) => ({
      ...remedies.partialCoverage.write(setup),
      caveat: 'the clients must retry too',
    }));
    expect(fixFor(advising(withCaveat), unset, reporting({ [name]: 'no' })).summary).toBe(
      'Change it; the clients must retry too',
    );
  });

  test.each([
    ['the manifests have', set, [{ [name]: 'yes' }]],
    ['cache-1 has', unset, [{ [name]: 'yes' }, { [name]: 'no' }]],
  ])('names the server that lacks what %s, and points to its script', (holder, objects, seen) => {
    const places = ['server-script', `setting ${name}`].map((anchor) => ({
      anchor,
      workload: 'cache',
      place: { object: anchor },
    }));
    const atLine = { ...advice, at: [`setting ${name}`] };
    expect(fixFor(atLine, objects, { ...reporting(...seen), places })).toMatchObject({
      summary: expect.stringContaining(
        `cache-0 runs with ${name} yes, although ${holder} ${name} no`,
      ),
      place: { object: 'server-script' },
    });
  });

  test('offers no line for a value that something other than the files gives', () => {
    const bar = 'cluster-replica-no-failover';
    const seen = reporting({ [bar]: 'yes' }, { [bar]: 'no' });
    expect(fixFor(advising(remedies.allowFailover), unset, seen)).toEqual({
      summary: expect.stringContaining('Remove what gives them that value'),
    });
  });

  test('keeps the hazard of its rollout', () => {
    const seen = reporting({ appendonly: 'no' }, { appendonly: 'yes' });
    expect(fixFor(advising(remedies.appendOnly), unset, seen).summary).toMatch(
      /^cache-0 runs.*starts empty$/,
    );
  });

  test('is the usual one if no server and no file has the value', () => {
    expect(fixFor(advice, unset, reporting({ [name]: 'yes' })).summary).toBe('Change it');
  });

  test.each([
    [true, /^Read in its last log lines .* publishes unready pods already$/],
    [false, /set publishNotReadyAddresses/],
  ])('by its precondition (%s) gives way too', (publishesUnready, summary) => {
    const servers = serversIn(unset).map((one) => ({
      ...one,
      podDomain: { ...one.podDomain, publishesUnready },
    }));
    const { fix } = explained(
      failed('topology-formed', { kind: 'unreachable', error: 'ECONNREFUSED' }),
      { servers },
    );
    expect([fix.summary, 'snippet' in fix]).toEqual([
      expect.stringMatching(summary),
      !publishesUnready,
    ]);
  });

  test('gives way to the rest of the advice', () => {
    expect(fixFor({ ...advice, rest: 'Look elsewhere' }, set).summary).toMatch(/^Look elsewhere; /);
  });

  test.each([
    ['cache-0.cache-pods', /^Give sentinel monitor.*\(cache-0.cache-pods\)/],
    ['', /^Set replica-announce-ip/],
  ])('a server that announces %j and is listed twice gets %s', (announced, advice) => {
    const twice = { kind: 'listed-twice', pod: 'cache-0', addresses: ['a:1', 'b:1'] };
    const seen = reporting({ 'replica-announce-ip': announced });
    expect(explained(failed('no-ghosts', twice), seen).fix.summary).toMatch(advice);
  });
});

test("a Deployment's server that is listed twice is not told of its pod's host name", () => {
  const twice = { kind: 'listed-twice', pod: 'cache-x', addresses: ['a:1', 'b:1'] };
  const servers = serversIn(ownSetup('script', { ...watched, isDeployment: true }));
  expect(explained(failed('no-ghosts', twice), { servers }).fix).toEqual({
    summary: expect.stringContaining('a Service which selects only this server'),
  });
});

describe('a fix that asks the Sentinels', () => {
  const objects = ownSetup('script', watched);

  test('is withheld only while they name no master that answers', () => {
    expectWithheld(fixFor(askAtStart, objects, { areSentinelsLost: true }), /name no master/);
    expect(fixFor(askAtStart, objects, { areSentinelsLost: false }).remedy.id).toBe(
      'ask-sentinels',
    );
  });

  test.each([
    [true, 'sentinel-cannot-reach-master', /^Give sentinel monitor a name.*cache-0.cache-pods$/],
    [false, 'independent-masters', /^Start every pod/],
  ])('comes after their own cause if they are lost (%s)', (areSentinelsLost, id, advice) => {
    const lost = { ip: '', flags: ['master', 'disconnected'] };
    const { cause, fix } = explained(failed('topology-formed', { kind: 'too-many-masters' }), {
      world: worldOf(0, { sentinels: [sentinelView(0, 0, lost)] }),
      servers: serversIn(objects),
      topologyVariant: 'withSentinels',
      areSentinelsLost,
    });
    expect([cause.id, fix.summary]).toEqual([id, expect.stringMatching(advice)]);
  });

  test('takes the cause of the failed promotion', () => {
    const { findings } = evaluate(evidenceOf(storedRun('no-quorum')));
    const finding = findings.find(({ id }) => id === 'replication-restored');
    expect(finding.cause.id).toBe('sentinel-quorum-lost');
    expect(finding.diagnostics?.map(({ kind }) => kind) ?? []).not.toContain('expected');
    expect(withSharedCause(finding, [])).toEqual(finding);
  });
});

describe('a fix that the pinned version refuses', () => {
  const example = { summary: 'Change it', at: [], snippet: shell('# needs Redis 7', 'true') };

  test.each([
    [useHostNames, 'redis:6.0', 'redis:6.2', '6.2'],
    [useHostNames, 'redis:5', 'redis:6', '6.2'],
    [askAtStart, 'redis:4.0.2', 'redis:5.0', '5.0'],
    [advising(remedies.fence), 'redis:4', 'example.com/own:4', '5.0'],
    [example, 'redis:6.2', 'valkey/valkey:8', '7'],
  ])('%# is withheld for the older image only', (advice, old, other, needed) => {
    const [refused, taken] = [old, other].map((image) =>
      fixFor(advice, withImage(image, ownSetup('script', watched))),
    );
    expectWithheld(refused, new RegExp(`needs Redis ${needed},`));
    expect(taken.snippet).toBeDefined();
  });

  test('is withheld by lint too', () => {
    const fixIn = (image) =>
      lintFix(withImage(image, ownSetup('script', watched)), 'start-ignores-sentinels');
    expect(fixIn('redis:4.0').summary).toMatch(/^No fix is known.*needs Redis 5.0/);
    expect(fixIn('redis:4.0').snippet).toBeUndefined();
    expect(fixIn('redis:5.0').snippet.text).toContain('--replicaof');
  });
});

test('a snippet has the names of the set-up, or says that it is an example', () => {
  const advice = {
    summary: '',
    at: [],
    snippet: sentinelConf('sentinel monitor mymaster redis-0.redis 6379 2'),
  };
  expect(fixFor(advice, ownSetup('script', watched)).snippet.text).toBe(watched.sentinel[0]);
  const unnamed = ownSetup('script', { ...watched, isDeployment: true });
  expect(fixFor(advice, unnamed).snippet.text).toMatch(/^# an example.*\n.* redis-0.redis /);
});

describe('a lower count of pods', () => {
  const object = (kind, spec) => ({ apiVersion: 'v1', kind, metadata: { name: 'keep' }, spec });
  const budget = (spec) =>
    object('PodDisruptionBudget', { selector: { matchLabels: { shard: '1' } }, ...spec });
  const beside = (...others) => ownSetup('command', { replicas: 3, others });
  const bare = advising(
    remedy({ id: 'bare', title: '' }, shell(''), ({ server }) => replicasOf(server, 1)),
  );

  test.each([2, '50%'])('is withheld if a budget of %j would then block drains', (minAvailable) => {
    expectWithheld(fixFor(bare, beside(budget({ minAvailable }))), /keep block every drain/);
    expect(fixFor(bare, beside(budget({ maxUnavailable: 1 }))).remedy).toBeDefined();
  });

  test('is printed with the change of that budget', () => {
    const objects = beside(budget({ minAvailable: 2 }));
    expect(fixFor(advising(remedies.oneServer), objects).summary).toContain('maxUnavailable: 1');
    const servers = serversIn(objects);
    const after = corrected(objects, remedies.oneServer.write({ server: servers[0], servers }));
    const { spec } = after.find(({ kind }) => kind === 'PodDisruptionBudget');
    expect([spec.minAvailable, spec.maxUnavailable]).toEqual([undefined, 1]);
  });

  test("is withheld beside the workload's autoscaler, and not beside another's", () => {
    const fixBeside = (name) =>
      fixFor(
        advising(remedies.oneServer),
        beside(
          object('HorizontalPodAutoscaler', { scaleTargetRef: { kind: 'StatefulSet', name } }),
        ),
      );
    expectWithheld(fixBeside('cache'), /HorizontalPodAutoscaler keep would undo/);
    expect(fixBeside('web').remedy.id).toBe('one-server');
  });
});

describe('without a fix', () => {
  test.each([
    [{ isHandWritten: true, topologyVariant: 'withSentinels' }, true],
    [{ isHandWritten: true, topologyVariant: 'inCluster' }, true],
    [{ isHandWritten: true, topologyVariant: null }, undefined],
    [{ isHandWritten: false, topologyVariant: 'inCluster' }, undefined],
  ])('%j is pointed to the replacement: %s', (context, isPointed) => {
    const { fix, cause } = explained(failed('topology-converged'), context);
    expect([cause, fix?.summary.includes('fix offers')]).toEqual([undefined, isPointed]);
  });

  test('the expected state stands beside the seen one', () => {
    const finding = {
      expected: 'one name',
      observed: 'two names',
      evidence: ['two names', '10.0.0.1'],
    };
    expect(
      expectedAndSeen({ ...finding, fix: { summary: '', withheld: 'version' } }),
    ).toMatchObject([{ lines: ['expected: one name', 'found:    two names', '10.0.0.1'] }]);
    expect(expectedAndSeen({ ...finding, fix: { summary: 'Change it' } })).toEqual([]);
  });
});

describe('Sentinels that do not find each other', () => {
  const apart = failed('topology-formed', {
    kind: 'below-quorum',
    sentinel: 's',
    reaches: 0,
    quorum: 2,
  });
  const causeWith = (master, deniesHello) => {
    const sentinels = [0, 1, 2].map((index) => sentinelView(index, 0, master));
    const context = {
      world: worldOf(0, { sentinels }),
      diagnosis: { ...noDiagnosis, deniesHello },
    };
    const { id, confidence } = explained(apart, context).cause;
    return `${id} ${confidence}`;
  };

  test.each([
    ['too few run', { quorum: 4 }, [], 'sentinels-below-quorum shown'],
    [
      'they miss the master',
      { ip: '', flags: ['master', 'disconnected'] },
      [],
      'sentinel-cannot-reach-master shown',
    ],
    ['their channel is denied', {}, ['redis-0'], 'sentinel-channel-denied shown'],
    ['no step is seen to fail', {}, [], 'sentinels-below-quorum guess'],
  ])('get the first step that fails if %s', (_, master, denies, expected) => {
    expect(causeWith(master, denies)).toBe(expected);
  });
});
