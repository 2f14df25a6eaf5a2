import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { judgeStored } from '../../../src/cli/check-command.ts';
import type { Report } from '../../../src/model/report.ts';
import type { CheckId } from '../../../src/model/verdict/finding.ts';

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
/** The cause id of each explanation in these reports, which are older than the ids. */
const causeIds: readonly (readonly [explanation: string, id: string])[] = [
  ['The master came back empty before', 'master-restarted-empty'],
  ['A pod crashes again and again', 'container-crashes'],
  ['The fault took the volume too', 'volume-deleted'],
  ['No start script puts the new address', 'address-not-rewritten'],
  ['Clients that ask this pod are sent', 'all-addresses-changed'],
  ['A shard has no master', 'all-addresses-changed'],
  ['A client that happens to start', 'all-addresses-changed'],
  ['The replica dials the address', 'replica-has-old-master-address'],
  ['All pods got new addresses at once', 'all-addresses-changed'],
];
const said = ({ checks }: Report) =>
  checks.map(({ id, verdict, why = '', cause, faultId = null }) => ({
    id,
    verdict,
    faultId,
    cause: cause?.id ?? causeIds.find(([explanation]) => why.startsWith(explanation))?.[1] ?? why,
  }));

test('there is one of each verdict', () => {
  const verdicts = names.map((name) => {
    const { dir, report } = unpacked(name);
    rmSync(dir, { recursive: true, force: true });
    return report.verdict;
  });
  expect([...new Set(verdicts)].sort()).toEqual(['error', 'fail', 'inconclusive', 'pass']);
});

test.each(names)('%s: the same verdict, failed checks and causes', (name) => {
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

test('all pods at once: passes a plan that expects this failure, and fails one that expects another', () => {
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

test('a stored fix stays, because only the run had the manifests', () => {
  const { dir, report } = unpacked('all-delete');
  try {
    const fix = { summary: 'As stored', place: { object: 'StatefulSet redis', value: 'a.b' } };
    const checks = judgeStored(dir).checks.map((one) => (one.fix ? { ...one, fix } : one));
    expect(checks.map((one) => one.fix)).toContain(fix);
    writeFileSync(join(dir, 'report.json'), JSON.stringify({ ...report, checks }));
    expect(judgeStored(dir).checks).toEqual(checks);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
