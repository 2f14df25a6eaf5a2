import { describe, expect, test } from 'vitest';
import { evidenceOfCause } from '../../../../../src/checker/causes/catalogue.ts';
import { worldAt } from '../../../../../src/checker/run-index.ts';
import { unresolvedHostText } from '../../../../../src/expectations/start-refusals.ts';
import type { Anchor } from '../../../../../src/model/event/places.ts';
import type { BlockedStart, ContainerExit } from '../../../../../src/model/verdict/diagnosis.ts';
import { podState } from '../../script-cluster.ts';
import { ipOf } from '../../script-plan.ts';
import { at } from '../../small-index.ts';
import { contextOf, explained, failed, noDiagnosis } from '../build-context.ts';

const place = (anchor: Anchor, workload: string, line: number) => ({
  anchor,
  workload,
  place: { object: workload, file: 'redis.yaml', line },
});
const places = [
  place('server-workload', 'redis', 10),
  place('directive apendonly', 'redis', 4),
  place('sentinel-workload', 'sentinel', 50),
];
const server = (...lines: readonly string[]): ContainerExit => ({
  pod: 'redis-0',
  container: 'redis',
  part: 'redis',
  workload: 'redis',
  exitCode: 1,
  reason: 'Error',
  restarts: 2,
  runsAgain: false,
  lines,
  warnings: [],
});
const sentinel = (...lines: readonly string[]): ContainerExit => ({
  ...server(...lines),
  pod: 'sentinel-0',
  part: 'sentinel',
  workload: 'sentinel',
});
const explainedAfter = (how: 'failed' | 'stopped', ...exits: readonly ContainerExit[]) =>
  explained(failed('topology-formed', { kind: 'crash-loop', how }), {
    diagnosis: { ...noDiagnosis, exits },
    places,
  });

const misspelt = [">>> 'apendonly yes'", 'Bad directive or wrong number of arguments'];
const unresolved = [">>> 'sentinel monitor main kv 6379 2'", "Can't resolve instance hostname."];

test('a Sentinel before 6.2 is not told to set resolve-hostnames, which it refuses', () => {
  const { fix } = explainedAfter('failed', sentinel(`${unresolvedHostText} kv`));
  expect(fix?.summary).toContain('Correct the host name');
  expect(JSON.stringify(fix)).not.toContain('resolve-hostnames');
});

test.each([
  [misspelt, 'apendonly', 4],
  [["Fatal error, can't open config file '/a.conf': No such file or directory"], '/a.conf', 10],
  [["1:M 01 Jan 2026 00:00:00.000 # Can't handle RDB format version 12"], 'RDB format', 10],
])('the cause and the fix follow the log %j', (lines, named, line) => {
  const { cause, explanation, fix } = explainedAfter('failed', server(...lines));
  expect(cause?.id).toBe('container-crashes');
  expect(explanation).toContain(named);
  expect(fix?.summary).toContain(named);
  expect(fix?.place?.line).toBe(line);
});

test.each(['failed', 'stopped'] as const)(
  'a Sentinel is blamed, not a server that waits for it and is %s',
  (how) => {
    const { explanation, fix } = explainedAfter(
      how,
      sentinel(...unresolved),
      server('no master yet'),
    );
    expect(explanation).toContain('sentinel-0');
    expect(fix?.snippet?.text).toContain('resolve-hostnames');
    expect(fix?.place?.line).toBe(50);
  },
);

test('a server that refuses its configuration is blamed, not a Sentinel that cannot find it', () => {
  expect(
    explainedAfter('failed', sentinel(...unresolved), server(...misspelt)).fix?.place?.line,
  ).toBe(4);
});

test('without a known reason the place is the workload that exits, and none where two do', () => {
  expect(explainedAfter('failed', sentinel('oops')).fix?.place?.line).toBe(50);
  expect(explainedAfter('failed', sentinel('oops'), server('oops')).fix?.place).toBeUndefined();
});

test('a container that crashed once and recovered explains nothing', () => {
  const exits = [{ ...sentinel(...unresolved), restarts: 1, runsAgain: true }];
  const diagnosis = { ...noDiagnosis, exits };
  expect(explained(failed('topology-formed'), { diagnosis }).cause).toBeUndefined();
});

test.each([
  ['Unhealthy: Liveness probe failed: NOAUTH', 'liveness probe', 'postStart'],
  ['FailedPostStartHook: PostStartHook failed', 'postStart', 'probe'],
])('the event %s leaves one remedy', (warning, offered, ruledOut) => {
  const { fix } = explainedAfter('stopped', { ...server(), exitCode: 137, warnings: [warning] });
  expect(fix?.summary).toContain(offered);
  expect(fix?.summary).not.toContain(ruledOut);
});

describe('a pod that never exits', () => {
  const world = worldAt([at(0, { kind: 'pod', part: 'redis', pod: podState(0, ipOf(0)) })], 0);
  const causeWith = (change: Partial<BlockedStart>) => {
    const pod = { object: 'redis-0', container: 'redis', workload: 'redis' };
    const blocked = [{ ...pod, state: 'not-ready', reasons: [], lines: [], ...change } as const];
    const diagnosis = { ...noDiagnosis, blocked };
    return explained(failed('topology-formed'), { world, diagnosis }).cause?.id;
  };

  test('is explained by a refusal in its log, but not by that of another workload', () => {
    expect(causeWith({ lines: misspelt })).toBe('server-exited-in-running-container');
    expect(causeWith({ lines: ['waiting'] })).toBeUndefined();
    expect(causeWith({ lines: misspelt, object: 'shop-0' })).toBeUndefined();
  });

  test('is explained by a missing ConfigMap, but not by a slow mount', () => {
    const missing = 'FailedMount: MountVolume.SetUp failed: configmap "conf" not found';
    expect(causeWith({ reasons: [missing] })).toBe('volume-source-missing');
    expect(causeWith({ reasons: ['FailedMount: timed out waiting'] })).toBeUndefined();
  });
});

test('a second crash has its own fix and place, and the cause names the container of the first', () => {
  const { cause, fix } = explainedAfter('failed', sentinel(...unresolved), server(...misspelt));
  expect([cause.server, fix.place.line]).toEqual([{ workload: 'redis', container: 'redis' }, 4]);
  const finding = failed('topology-formed', { kind: 'crash-loop', how: 'failed' });
  const seenAfter = (...exits) =>
    evidenceOfCause(finding, contextOf(finding, { diagnosis: { ...noDiagnosis, exits }, places }));
  expect(seenAfter(sentinel(...unresolved), server(...misspelt))).toMatchObject([
    {
      summary: expect.stringContaining('sentinel-0'),
      lines: [expect.stringContaining('host'), 'at: redis.yaml:50'],
    },
  ]);
  expect(seenAfter(server(...misspelt), { ...server(...misspelt), pod: 'redis-1' })).toEqual([]);
});

test.each([
  ['slaveof', false],
  ['shutdown-timeout', true],
])('the removal of a refused %s is offered: %s', (directive, isOffered) => {
  const { fix } = explainedAfter('failed', server(`>>> '${directive}'`, misspelt[1]));
  expect(fix.summary.includes('remove it')).toBe(isOffered);
});
