import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MeasuredPage } from './page-of-report.ts';

/**
 * A process of its own, with these flags of Node, reads, judges and draws what `write` put into a
 * folder.
 */
export function measurePage(
  write: (dir: string) => void,
  flags: readonly string[] = [],
): MeasuredPage {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-page-'));
  try {
    write(dir);
    const program = join(import.meta.dirname, 'page-of-report.ts');
    const output = execFileSync(process.execPath, [...flags, program, dir], { timeout: 1_800_000 });
    return JSON.parse(output.toString('utf8')) as MeasuredPage;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
