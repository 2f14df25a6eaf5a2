/**
 * `node scripts/results/theory.ts [--fault NAME]… [--set-up NAME]… [--seed N] [--keep DIR]`: what asynchronous replication loses, by fault
 * and by who waits for copies (the app with `WAIT`, the server with `min-replicas-to-write`), each the measured time beside the window that the checker allows.
 * `--report DIR`: nothing is run; the rows are made of what `--keep` left there.
 */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { faultAccounts } from '../../src/checker/availability/fault-account.ts';
import { longestGaps } from '../../src/checker/availability/outage/longest-gaps.ts';
import { accountsOf } from '../../src/checker/counter/accounting.ts';
import { lossWindow } from '../../src/checker/counter/loss/loss-window.ts';
import { evaluate } from '../../src/checker/evaluate.ts';
import type { Evidence } from '../../src/checker/run-story.ts';
import { tellStory } from '../../src/checker/tell-story.ts';
import type { FaultName } from '../../src/model/fault.ts';
import { keySlot } from '../../src/redis/slot.ts';
import { readEvidence } from '../../src/run/stored/stored-evidence.ts';
import { clusterManifest } from '../../test/support/broken-cluster.ts';
import { openWorkspace, readReport } from '../../test/support/run-tool.ts';
import { buildPod } from '../build.ts';
import { addRow, type ResultPage, seconds } from '../measuring/page.ts';
import { reportOf, startRun } from '../measuring/tool-run.ts';

/** Lines of redis.conf beside the shipped ones; replicas that the hit-counter waits for. */
const setUps: Readonly<Record<string, { readonly conf: string; readonly wait: number }>> = {
  plain: { conf: '', wait: 0 },
  'WAIT 1': { conf: '', wait: 1 },
  'min-replicas-to-write 1': {
    conf: 'min-replicas-to-write 1\n    min-replicas-max-lag 1',
    wait: 0,
  },
};
const faults: readonly FaultName[] = [
  'process-kill',
  'process-pause',
  'partition',
  'bus-partition',
];
const { values } = parseArgs({
  options: {
    fault: { type: 'string', multiple: true, default: [...faults] },
    'set-up': { type: 'string', multiple: true, default: Object.keys(setUps) },
    seed: { type: 'string', default: '1' },
    keep: { type: 'string' },
    report: { type: 'string' },
  },
});

/** An outage is not the point here, and a busy machine makes it longer. */
const budgetMs = 30_000;
const keys = ['hits', '{hits}:ledger', 'user:1', '{user:1}:name', '{user:1}:cart'];
const slots = keys.map((key) => `\`${key}\` ${keySlot(key)}`).join(', ');
const page: ResultPage = {
  name: 'theory',
  title: 'What replication loses',
  about: `A master answers before its replica has the write. What it acknowledged and nobody copied is gone when the replica takes over. How much that is depends on how the master went:

- \`process-kill\`: its server is killed and starts again in place, with all that it had written.
- \`process-pause\`: it stands still, is replaced, and answers what waited for it when it wakes, before it learns of its successor.
- \`partition\`: cut off from the other servers and not from its clients, it goes on taking writes that nobody copies.
- \`bus-partition\`: only the cluster's own port is cut. The others give it up, and its replica copies it to the end.

What one can do about it:

- \`WAIT 1\`: the app asks after each write whether a replica has it. Without a yes within 100 ms the write counts as unknown, not as done.
- \`min-replicas-to-write 1\`: a master that no replica has confirmed for a second (\`min-replicas-max-lag 1\`) refuses writes. The loss gets shorter, not zero.

Both cost the same: with one replica a shard, nothing is acknowledged there while one of its two servers is away, and the victims stay away for 5 s after the promotion. Where the new master itself refuses writes for that, \`outage-within-budget\` is red whatever the budget, as it should be. Where only the app goes on asking, the budget decides; here it is ${budgetMs / 1000} s, because this page is about what is lost.

Seconds count from the deed (a kill: from the process's end). **Acknowledged** is when the first and the last of the lost writes were, **predicted** the time in which that may happen; one outside is a red \`counter-continuity\`. The shipped cluster on the embedded provider, node timeout 3 s, 80 requests a second over four keys; the faults of a set-up one after the other in one run, held.

Which shard a key is in is its slot of 16384, CRC16 of the key or of what stands in its first braces: ${slots}. Keys with the same tag can be written in one transaction, and are lost together.`,
  command: 'node scripts/results/theory.ts',
  columns: [
    ...['fault', 'set-up', 'promoted', 'lost writes', 'acknowledged', 'predicted'],
    ...['longest outage', 'verdict'],
  ],
};

for (const setUp of values['set-up']) {
  const kept = (folder: string) => join(folder, setUp.replaceAll(' ', '-'));
  if (values.report !== undefined) addRows(setUp, kept(values.report));
  else
    await run(setUp, (folder) => {
      if (values.keep !== undefined) cpSync(folder, kept(values.keep), { recursive: true });
      addRows(setUp, folder);
    });
}

/** Runs all faults on one set-up; `done` gets the report's folder, which goes afterwards. */
async function run(setUp: string, done: (folder: string) => void): Promise<void> {
  const { conf, wait } = setUps[setUp] ?? {};
  if (conf === undefined || wait === undefined) throw new Error(`there is no set-up ${setUp}`);
  using copy = openWorkspace();
  using workspace = openWorkspace(wait > 0 ? await waitingFor(wait, copy.dir) : undefined);
  const manifests = join(workspace.dir, 'cluster.yaml');
  const more = `    appendonly yes\n    ${conf}`;
  writeFileSync(manifests, clusterManifest('none', 3000).replace('    appendonly yes', more));
  const path = join(workspace.dir, 'plan.yaml');
  const steps = values.fault.map((fault) => ({ fault }));
  const assert = { outageBudget: `${budgetMs}ms` };
  const plan = { apiVersion: 'redis-k8s-chaos/v1', faults: { steps }, assert };
  writeFileSync(path, JSON.stringify(plan));
  const flags = ['--provider', 'embedded', '--manifests', manifests, '--form', 'tool'];
  await startRun(workspace, [path, ...flags, '--rate', '80', '--seed', values.seed]).ended;
  if (reportOf(workspace) === null) throw new Error(`${setUp}: there is no report`);
  done(workspace.reportDir);
}

/** One row a fault, judged by this version's checker and the budget of this page. */
function addRows(setUp: string, folder: string): void {
  const { report } = readReport(folder);
  const stored = readEvidence(folder, report);
  const assert = { ...stored.plan.assert, outageBudgetMs: budgetMs };
  const evidence = { ...stored, plan: { ...stored.plan, assert } };
  const { findings } = evaluate(evidence);
  for (const one of lossesOf(evidence)) {
    const checks = findings.filter(
      ({ faultId, verdict }) =>
        verdict !== 'pass' && (faultId === undefined || faultId === one.faultId),
    );
    const red = checks.filter(({ verdict }) => verdict === 'fail');
    const ids = [...new Set((red.length > 0 ? red : checks).map(({ id }) => id))].join(', ');
    const verdict = red.length > 0 ? 'fail' : checks.length > 0 ? 'inconclusive' : 'pass';
    const cells = [
      one.name,
      setUp,
      one.promotedUs === null ? 'nobody' : secondsOf(one.promotedUs),
      String(one.lost),
      spanText(one.lostUs),
      spanText(one.windowUs),
      secondsOf(one.outageUs),
      ids === '' ? verdict : `${verdict}: ${ids}`,
    ];
    addRow(page, report.plan.seed, cells, new Date(report.run.startedAt));
  }
}

/** A copy of the tool whose hit-counter waits for so many replicas. @returns its program */
async function waitingFor(replicas: number, dir: string): Promise<string> {
  const root = join(import.meta.dirname, '..', '..');
  for (const part of ['src', 'manifests', 'package.json']) {
    cpSync(join(root, part), join(dir, part), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(dir, 'node_modules'));
  await buildPod(join(dir, 'dist'));
  const path = join(dir, 'manifests', 'hit-counter.yaml');
  const manifest = readFileSync(path, 'utf8');
  const env = `env:\n            - {name: WAIT_REPLICAS, value: '${replicas}'}`;
  if (!manifest.includes('env:')) throw new Error(`${path} has no env`);
  writeFileSync(path, manifest.replace('env:', env));
  return join(dir, 'src', 'cli.ts');
}

type Span = readonly [fromUs: number, toUs: number];

/** What one fault cost; µs since its deed. */
interface Loss {
  readonly faultId: string;
  readonly name: FaultName;
  readonly promotedUs: number | null;
  readonly lost: number;
  /** When the first and the last of the lost writes were acknowledged. */
  readonly lostUs: Span | null;
  readonly windowUs: Span | null;
  readonly outageUs: number;
}

function lossesOf(evidence: Evidence): readonly Loss[] {
  const story = tellStory(evidence);
  const accounts = accountsOf(story);
  const lostUs = accounts
    .flatMap(({ lost }) => lost.map((index) => story.history.endUs[index] ?? 0))
    .sort((a, b) => a - b);
  return faultAccounts(story, accounts, null).flatMap(({ fault, victims: [victim] }) => {
    if (!victim) return [];
    const fromUs = victim.moments.stoppedUs ?? fault.beginUs;
    const window = lossWindow(story, fault, victim);
    // a sudden death loses what was acknowledged right before it
    const beginUs = Math.min(fault.beginUs, window?.fromUs ?? fault.beginUs);
    const own = lostUs.filter((us) => us >= beginUs && us < fault.endUs).map((us) => us - fromUs);
    const [first, last] = [own[0], own.at(-1)];
    const { promotedMs } = victim.record.timeline;
    const outages = longestGaps(story, fault.beginUs, fault.endUs);
    return {
      faultId: fault.id,
      name: fault.name,
      promotedUs: promotedMs === null ? null : promotedMs * 1000 - fromUs,
      lost: own.length,
      lostUs: first === undefined || last === undefined ? null : [first, last],
      windowUs: window && [window.fromUs - fromUs, (window.doubt?.fromUs ?? window.toUs) - fromUs],
      outageUs: Math.max(...outages.map((gap) => gap.toUs - gap.fromUs)),
    };
  });
}

function spanText(span: Span | null): string {
  return span === null ? '–' : `${secondsOf(span[0])} to ${secondsOf(span[1])}`;
}

function secondsOf(us: number): string {
  return seconds(us / 1000).replace('-', '−');
}
