import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { judgeStored } from '../../../src/cli/check-command.ts';
import type { CheckId } from '../../../src/model/finding.ts';
import type { Report } from '../../../src/model/report.ts';

/**
 * Goal: evidence of an older version is judged as that version judged it. Method: reports of runs by the
 * version before the topologies were parted (732534f, seed 7, 60 requests a second): each fault, and broken
 * set-ups. A changed verdict needs a reason that is written down here.
 */
const folder = join(import.meta.dirname, '..', '..', 'fixtures', 'stored-reports');
const names = readdirSync(folder).map((file) => file.replace(/\.json\.br$/, ''));

function unpacked(name: string): { readonly dir: string; readonly report: Report } {
  const packed = brotliDecompressSync(readFileSync(join(folder, `${name}.json.br`)));
  const files = JSON.parse(packed.toString('utf8')) as Readonly<Record<string, string>>;
  const dir = mkdtempSync(join(tmpdir(), 'rkc-stored-'));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, file)), { recursive: true });
    writeFileSync(join(dir, file), text);
  }
  return { dir, report: JSON.parse(files['report.json'] ?? '') as Report };
}
/** Causes whose sentence was made plainer since; the cause is the same. */
const reworded: Readonly<Record<string, string>> = {
  'The master came back empty before anybody took over, and its replica copied the emptiness: nothing is persisted on a volume that outlives the pod':
    'The master came back empty before a replica took over, and its replica copied the empty data: nothing was saved on a volume that outlives the pod. Either there is no volume at the data folder, or appendonly is off and no snapshot was made at the end (save "", SHUTDOWN NOSAVE in a hook, a kill), or something removes the files when the pod starts',
  'A pod crashes again and again: its reason and last log lines say why (a start script that fails, an unknown directive, a wrong address to bind)':
    'A pod crashes again and again. Its reason and last log lines say why (a failing start script, an unknown directive, a wrong address to bind)',
  'The fault took the volume too, so an empty new node came back: somebody has to introduce it (CLUSTER MEET), make it a replica and have the old one forgotten':
    'The fault deleted the volume too, so an empty new node came back. Somebody has to introduce it to the others (CLUSTER MEET), make it a replica, and remove the old node',
};
const said = ({ checks }: Report) =>
  checks.map(({ id, verdict, why = '', faultId = null }) => ({
    ...{ id, verdict, faultId },
    why: reworded[why] ?? why,
  }));

test('there is one of each verdict', () => {
  const verdicts = names.map((name) => {
    const { dir, report } = unpacked(name);
    rmSync(dir, { recursive: true, force: true });
    return report.verdict;
  });
  expect([...new Set(verdicts)].sort()).toEqual(['error', 'fail', 'inconclusive', 'pass']);
});

test.each(names)('%s: the same verdict, reds and why', (name) => {
  const { dir, report } = unpacked(name);
  try {
    const again = judgeStored(dir);
    expect(again.verdict).toBe(report.verdict);
    expect(said(again)).toEqual(said(report));
    expect(again.faults.map(({ mode }) => mode)).toEqual(report.faults.map(({ mode }) => mode));
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});

test('all pods at once: a pass for a plan that expects its red, a fail for one that expects another', () => {
  const { dir, report } = unpacked('all-delete');
  const verdictFor = (...mustFail: CheckId[]) => {
    const plan = { ...report.plan, assert: { ...report.plan.assert, mustFail } };
    writeFileSync(join(dir, 'report.json'), JSON.stringify({ ...report, plan }));
    const { verdict, checks } = judgeStored(dir);
    return [verdict, checks.find(({ id }) => id === 'expected-failure')?.verdict];
  };
  try {
    expect(verdictFor('topology-converged')).toEqual(['pass', 'pass']);
    expect(verdictFor('topology-converged', 'identity-kept')).toEqual(['fail', 'fail']);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
