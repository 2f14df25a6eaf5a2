/**
 * `npm run measure -- clients [--keep DIR] [--page FILE] [-- FLAGS]` runs every client library, with
 * its defaults and tuned, on the shipped cluster and Sentinel, and writes the table of docs/clients.md.
 * FLAGS go to every run and replace its own of the same name. With `--from DIR`, which is repeatable,
 * it judges those report folders again and runs nothing. Exit 1 when a result is inconclusive.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { judgeStored } from '../../src/cli/check-command.ts';
import { describeError, UsageError } from '../../src/model/errors.ts';
import { exitCodes } from '../../src/model/verdict/verdict.ts';
import { measuredClients, withMeasuredClients } from './client-table.ts';

const root = join(import.meta.dirname, '../..');

/**
 * The runs on one topology; `--client` brings the three faults. A stall lasts half the node timeout,
 * so the last run has one that outlasts the libraries' usual 5 s timeouts.
 */
const runFlags: Readonly<Record<string, readonly (readonly [flag: string, value: string])[]>> = {
  defaults: [['--client', 'all']],
  tuned: [['--client', 'all:tuned']],
  stall: [
    ['--client', 'all'],
    ['--client', 'all:tuned'],
    ['--fault', 'stall'],
    ['--node-timeout', '12s'],
    ['--failovers', '1'],
  ],
};

/** The flags of each run by the name of its report folder. */
export function clientRuns(extraFlags: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const runs = ['cluster', 'sentinel'].flatMap((topology) =>
    Object.entries(runFlags).map(([name, flags]) => {
      const common = Object.entries({
        '--topology': topology,
        '--provider': 'embedded',
        '--rate': '60',
      });
      const own = [...common, ...flags].filter(([flag]) => !extraFlags.includes(flag));
      return [`clients-${topology}-${name}`, [...own.flat(), ...extraFlags]] as const;
    }),
  );
  return new Map(runs);
}

/** Returns the exit code. */
export async function measureClients(args: readonly string[]): Promise<number> {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        from: { type: 'string', multiple: true },
        keep: { type: 'string', default: 'reports/measure' },
        page: { type: 'string', default: join(root, 'docs/clients.md') },
      },
    });
    const { from, keep, page } = values;
    if (from && positionals[0])
      throw new UsageError(`${positionals[0]}: give each folder a --from`);
    // Find out before the runs that there is no place for the table.
    pageWith(page, '');
    const folders = from ?? (await runAll(keep, positionals));
    const reports = folders.map((folder) => {
      const report = judgeStored(folder);
      if (!report.clients) throw new UsageError(`no client ran in ${folder}`);
      return report;
    });
    const text = measuredClients(reports);
    writeFileSync(page, pageWith(page, text));
    console.log(`${text}\n\nwrote ${page}`);
    const open = reports.flatMap(({ clients = [] }, index) =>
      clients
        .filter((one) => [one, ...one.faults].some(({ verdict }) => verdict === 'inconclusive'))
        .map(({ id }) => `${id} has an inconclusive result in ${folders[index]}`),
    );
    for (const line of open) console.error(line);
    return open.length === 0 ? 0 : 1;
  } catch (error) {
    console.error(`measure: ${describeError(error)}`);
    return exitCodes.usage;
  }
}

function pageWith(path: string, text: string): string {
  const page = existsSync(path) ? withMeasuredClients(readFileSync(path, 'utf8'), text) : null;
  if (page === null) throw new UsageError(`${path} has no measured:clients markers`);
  return page;
}

/** One run after another, because clients that share a CPU look slow. */
async function runAll(keep: string, extraFlags: readonly string[]): Promise<readonly string[]> {
  const folders: string[] = [];
  for (const [name, flags] of clientRuns(extraFlags)) {
    const folder = join(keep, name);
    const args = [join(root, 'src/cli.ts'), 'run', ...flags, '--report-dir', folder];
    const [code] = await once(spawn(process.execPath, args, { stdio: 'inherit' }), 'exit');
    // A failing client is a result.
    if (code === null || code > exitCodes.inconclusive) {
      throw new Error(`the run in ${folder} did not finish (exit ${code})`);
    }
    folders.push(folder);
  }
  return folders;
}
