/** The names in a report folder. They stand in for the record that releases up to 1.8.0 did not keep. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** As glob patterns. */
export const reportNames = [
  '{report,suite,fix,cure,merged,reports,trend}.json',
  '{summary,comment,brief,migration}.md',
  '{.reserve,report.html,index.html,junit.xml,plan.yaml,manifests.yaml,fix.patch,cure.patch}',
  '{,clients/*/}{history,events,event-lines}.ndjson{,.gz}',
  'logs/{,f[0-9]*-before/}*.*.log',
  'nodes/*-{before,after}/*.*.{conf,txt}',
];

const runFolders = [
  '{before,before-again,after,base,base-restart,routes,routes-of-base,verify-fix,first-run,second-run}',
  '{round-[0-9]*,faults-of-*,{deletion,return,restart}-{before,after}*}',
  '{upgrade,restart}{,-of-*,-fresh*,-without-restart*,-after-failover*,-with-restart*}',
];

/** What an older release wrote in a folder, and in the folders of its runs and rows. */
export function namesOfOlderFolder(cwd: string, marker: string): string[] {
  const nested = globSync([...runFolders, ...rowIds(cwd)], { cwd, withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) =>
      namesOfOlderFolder(join(cwd, name), marker).map((one) => join(name, one)),
    );
  return [...nested, ...globSync([...reportNames, marker], { cwd })];
}

function rowIds(folder: string): string[] {
  try {
    const { rows } = JSON.parse(readFileSync(join(folder, 'suite.json'), 'utf8'));
    return rows.flatMap(({ id }: { id: string }) => /^\w[\w.-]*$/.exec(id) ?? []);
  } catch {
    return [];
  }
}
