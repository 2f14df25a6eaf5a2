import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FaultRecord } from '../model/fault.ts';
import { shownError } from '../platform/outlet.ts';
import { ownFiles } from '../platform/own-files.ts';
import type { NodeFile } from '../report/html/node-files.ts';
import type { PageInput } from '../report/html/page.ts';

/**
 * Builds report.html. The chart library is loaded only here, at the end of a run. If the page
 * cannot be built, another one says why, because the verdict does not depend on it.
 */
export async function reportPage(
  input: Omit<PageInput, 'files'>,
  reportDir: string,
): Promise<string> {
  const { report } = input;
  try {
    const { htmlPage } = await import('../report/html/page.ts');
    const logs = ownFiles(reportDir)
      .filter((name) => name.startsWith('logs/'))
      .sort();
    return htmlPage({ ...input, logs, files: nodeFilesOf(report.faults, reportDir) });
  } catch (error) {
    const text = `${report.verdict.toUpperCase()}: the page could not be built (${shownError(error)}); summary.md and report.json are complete`;
    return `<!doctype html><meta charset="utf-8"><title>${report.verdict}</title><pre>${text.replaceAll('<', '&lt;')}</pre>\n`;
  }
}

/**
 * The state files of the victims, and of servers whose view of them changed, before and after each
 * fault.
 */
function nodeFilesOf(faults: readonly FaultRecord[], reportDir: string): readonly NodeFile[] {
  const ids = [...new Set(faults.map(({ id }) => id))].slice(0, maxFiles);
  const perFault = Math.floor(maxFiles / Math.max(1, ids.length));
  return ids.flatMap((faultId) => {
    const folder = (when: string) => join(reportDir, 'nodes', `${faultId}-${when}`);
    if (!existsSync(folder('before')) || !existsSync(folder('after'))) return [];
    return readdirSync(folder('before'))
      .filter((name) => name.endsWith('.conf') && existsSync(join(folder('after'), name)))
      .sort()
      .slice(0, perFault)
      .map((name) => ({
        pod: name.replace(/\.(nodes|sentinel)\.conf$/, ''),
        faultId,
        before: readFileSync(join(folder('before'), name), 'utf8').slice(0, maxChars),
        after: readFileSync(join(folder('after'), name), 'utf8').slice(0, maxChars),
      }));
  });
}

/** Keeps the page small with hundreds of pods or faults; all files are in the report folder. */
const maxFiles = 12;
const maxChars = 8000;
