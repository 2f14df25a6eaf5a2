import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { measurePage } from '../test/support/performance/page.ts';
import { writeScaledCampaign } from '../test/support/performance/scaled-campaign.ts';
import type { Measured } from './judge-report.ts';
import { writeScaledReport } from './scaled-report.ts';

/** Writes a report of `count` requests and has a separate process read and judge it. */
export function measure(count: number): Measured {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
  try {
    writeScaledReport(dir, count);
    const judge = join(import.meta.dirname, 'judge-report.ts');
    const output = execFileSync(process.execPath, [judge, dir], { timeout: 600_000 });
    return JSON.parse(output.toString('utf8')) as Measured;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

// `npm run bench -- checker [COUNT…]`: the CPU time of judging, relative to parsing the same files.
if (import.meta.main) {
  const given = process.argv.slice(2).map(Number);
  const counts = given.length > 0 ? given : [10_000, 100_000, 1_000_000, 10_000_000];
  console.log(`Node ${process.version}, ${cpus().length} CPUs`);
  console.table(
    counts.map(measure).map((row) => ({
      requests: row.operations,
      verdict: row.verdict,
      'read, CPU ms': row.readCpuMs,
      'judge, CPU ms': row.decideCpuMs,
      'judge / read': Number((row.decideCpuMs / row.readCpuMs).toFixed(2)),
      'peak RSS, MB': row.maxRssMb,
    })),
  );
  // A checker that went through all events for each fault would take 16 times as long.
  const [shortMs = 0, longMs = 0] = [10, 40].map(
    (cycles) => measurePage((dir) => writeScaledCampaign(dir, cycles, 1)).decideCpuMs,
  );
  console.log(
    `four times as many faults take ${(longMs / shortMs).toFixed(1)} times as long to judge`,
  );
}
