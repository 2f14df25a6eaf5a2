import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { judgeStored } from '../../../src/cli/check-command.ts';
import { mergeCommand } from '../../../src/cli/merge-command.ts';
import { trendCommand } from '../../../src/cli/trend-command.ts';
import { runLabel } from '../../../src/kube/labels.ts';
import type { Report } from '../../../src/model/report.ts';
import { type KindClusterUndo, stateFileOf } from '../../../src/provider/kind/cluster.ts';
import { type ClusterState, obstacleToReuse } from '../../../src/provider/kind/reuse.ts';
import { answers } from '../../../src/report/answers/answers.ts';
import { claimJournal, journalDir, readJournal } from '../../../src/run/undo/journal.ts';
import { undoJournal } from '../../../src/run/undo/undo-journal.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';
import { refuse, scriptedApi } from '../kube/client/scripted-api.ts';
import { unpackReleased } from './released-fixture.ts';

let runner: FakeRunner;
beforeEach(() => {
  runner = openRunner();
});
afterEach(() => {
  runner[Symbol.dispose]();
});

const at = (...parts: string[]) => join(runner.dir, ...parts);
const json = <T>(path: string) => JSON.parse(readFileSync(path, 'utf8')) as T;

/** `suite --topology standalone --only held-delete,plain-delete`; that of 0e00f318 also skipped node-drain. */
describe.each([
  '0e00f318',
  '8d6c3605',
  '107f281d',
  '5193963e',
  'c087de49',
  '2f699c03',
  'f47e1052',
  '9fa01e2d',
  '4fc3ec93',
  'bf689c76',
])('a suite folder of %s', (release) => {
  const unpack = () => unpackReleased(`${release}-suite`, at('suite'));

  test.each(['held-delete', 'plain-delete'])('%s keeps the verdict of each check', (row) => {
    const folder = join(unpack(), row);
    const verdicts = ({ checks }: Report) => checks.map(({ id, verdict }) => `${id} ${verdict}`);
    const again = judgeStored(folder);
    expect(again).toMatchObject({ verdict: 'pass', reasons: [] });
    expect(verdicts(again)).toEqual(verdicts(json<Report>(join(folder, 'report.json'))));
  });

  test('merges, and is a night of a trend', () => {
    const reportDirs = [unpack()];
    expect(mergeCommand({ reportDirs, reportDir: at('merged'), json: false })).toBe(0);
    expect(json(at('merged', 'merged.json'))).toMatchObject({ counts: { pass: 2 } });
    const invocation = parseArguments(['trend', ...reportDirs, '--report-dir', at('trend')]);
    if (invocation.command !== 'trend') throw new Error('not a trend');
    expect(trendCommand(invocation)).toBe(0);
    expect(json<{ series: unknown[] }>(at('trend', 'trend.json')).series).toHaveLength(2);
  });

  test('the RTO of the held delete names the hold, and that of the plain one does not', () => {
    const rto = (row: string) =>
      answers(judgeStored(at('suite', row)), null).find(({ topic }) => topic === 'outage')?.more;
    unpack();
    expect(rto('held-delete')).toMatch(/the test itself caused 1[1-4]\.\ds of it \(--hold none/);
    expect(rto('plain-delete')).not.toContain('held');
  });
});

/**
 * A run with `--reuse-cluster sample` that was killed, and a kubeconfig run that could not clean up.
 * `$STATE` and `$KUBECONFIG` stand for the paths that they had.
 */
describe('a state folder of 0e00f318', () => {
  const unpack = (kubeconfig = '') =>
    journalDir(
      unpackReleased('0e00f318-state', at('state'), (text) =>
        text.replaceAll('$STATE', at('state')).replaceAll('$KUBECONFIG', kubeconfig),
      ),
    );

  test('its reused cluster is recognised as ours, and another of that name is not', () => {
    const journal = claimJournal(unpack(), 'rkc-sample', 'rnext');
    if ('heldBy' in journal) throw new Error(`held by ${journal.heldBy}`);
    expect(journal.pending()).toHaveLength(1);
    const record = journal.pending()[0]?.undo as KindClusterUndo;
    const state = json<ClusterState>(stateFileOf(record.kubeconfig));
    const wanted = { clusterName: 'rkc-sample', program: 'docker', nodes: 1, shape: state.shape };
    const obstacle = (id: string, unfit: string | null) => {
      const nodes = [{ id, name: 'rkc-sample-control-plane', running: true }];
      return obstacleToReuse({ record, nodes, state: { ...state, unfit } }, wanted);
    };
    expect(obstacle(record.nodeId ?? '', state.unfit)).toContain('was killed');
    expect(obstacle(record.nodeId ?? '', null)).toBeNull();
    expect(() => obstacle('f'.repeat(64), null)).toThrow('did not create it');
  });

  test('the undo of its kubeconfig run deletes the namespace that the run created', async () => {
    const name = 'rkc-rhhg4bfzi';
    const path = `/api/v1/namespaces/${name}`;
    let isThere = true;
    const api = await scriptedApi({
      answer({ url = '', method }, response) {
        if (url !== path) {
          return void response.end(
            JSON.stringify({
              metadata: {},
              items: [],
              groups: [],
              resources: [],
              versions: ['v1'],
            }),
          );
        }
        if (!isThere) return refuse(response, 404, 'NotFound', 'not found');
        isThere = method !== 'DELETE';
        const labels = { [runLabel]: 'rhhg4bfzi' };
        response.end(JSON.stringify({ kind: 'Namespace', metadata: { name, uid: 'u', labels } }));
      },
    });
    try {
      const journal = readJournal(join(unpack(api.kubeconfig), 'rhhg4bfzi.ndjson'));
      const outcome = await undoJournal(journal, new AbortController().signal);
      expect(outcome).toMatchObject({ undone: [{ kind: 'kubeconfig-run' }], failed: [] });
      expect(api.seen).toContain(`DELETE ${path}`);
      expect(existsSync(journal.path)).toBe(false);
    } finally {
      await api.close();
    }
  });
});
