/** The real runner, on jobs whose runs a test writes. */
import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Report } from '../../../../src/model/report.ts';
import { removeOwnFiles, writeMarker, writeOwnFile } from '../../../../src/platform/own-files.ts';
import type { Installed } from '../../../../src/run/run-options.ts';
import type { Progress } from '../../../../src/run/watch/progress.ts';
import type { JobResult, Order, Watchers } from '../../../../src/trials/jobs/job.ts';
import { runnerOn } from '../../../../src/trials/jobs/runner.ts';
import { faultOf, findingOf, reportOf } from '../../action/report.ts';

const silent: Progress = { phase() {}, say() {}, status() {}, end() {} };
export const calmContext = {
  budgetMs: null,
  elapsedMs: () => 0,
  progress: silent,
  signal: new AbortController().signal,
};
export const installed: Installed = {
  formedByTool: false,
  provider: 'embedded',
  elects: false,
  faultList: reportOf().faultList,
  freshInstall: { kind: 'fresh-install', servers: [], routes: [] },
};

export const passed = reportOf({ faults: [faultOf({})] });
export const failed: Report = { ...passed, verdict: 'fail', reasons: ['promotion: none'] };
export function stalled(finding = {}): Report {
  const checks = [findingOf({ verdict: 'inconclusive', doubt: 'stall', ...finding })];
  return { ...passed, verdict: 'inconclusive', reasons: ['the host stalled'], checks };
}

export function runnerWith(
  jobs: number,
  run: (order: Order, watchers: Watchers) => Promise<Partial<JobResult>>,
  surroundings: Parameters<typeof runnerOn>[2] = calmContext,
) {
  const usual = { report: passed, failure: null, reported: [], oneOffMs: 0 };
  const job = {
    run: async (order: Order, watchers: Watchers) => ({
      ...usual,
      ...(await run(order, watchers)),
    }),
    isUsable: () => true,
    close: async () => {},
  };
  return runnerOn(jobs, () => job, surroundings);
}

/** What a run of the required check is for. */
export function kindOf({ plan, triesRoutes }: Order): string {
  if (triesRoutes) return 'routes';
  if (plan.faults.name === 'upgrade' || plan.faults.steps?.at(-1)?.fault === 'upgrade')
    return 'upgrade';
  const [own] = /^(base-)?(only|hook|stop)/.exec(basename(plan.reportDir)) ?? [];
  if (own) return own;
  return /^base(-restart)?(-\d)?$/.test(basename(plan.reportDir)) ? 'control' : 'fresh-install';
}

export function writeEvents(reportDir: string, events: readonly object[]): void {
  mkdirSync(reportDir, { recursive: true });
  const lines = events.map((one) => `${JSON.stringify({ atUs: 0, ...one })}\n`);
  writeOwnFile(join(reportDir, 'events.ndjson'), lines.join(''));
}

/** Lets everything happen that waits for no timer. */
const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Runs that go on until the test ends them. Each writes its verdict into its report folder. */
export function steeredRuns(jobs: number, surroundings = calmContext) {
  const running = new Map<string, { order: Order; watchers: Watchers; end(r: object): void }>();
  const runner = runnerWith(
    jobs,
    (order, watchers) =>
      new Promise((end) => {
        const { reportDir } = order.plan;
        mkdirSync(reportDir, { recursive: true });
        writeMarker(reportDir);
        if (!order.secondRun) removeOwnFiles(reportDir);
        for (const name of ['junit.xml', 'events.ndjson']) writeOwnFile(join(reportDir, name), '');
        running.set(basename(reportDir), { order, watchers, end });
      }),
    surroundings,
  );
  const of = (name: string) => {
    const run = running.get(name);
    if (!run) throw new Error(`${name} does not run, only ${[...running.keys()]}`);
    return run;
  };
  return {
    runner,
    of,
    names: async () => settled().then(() => [...running.keys()]),
    async reachFault(...names: string[]) {
      for (const name of names) {
        await settled();
        of(name).watchers.onFirstFault?.(installed);
      }
    },
    async end(name: string, report: Report = passed, failure: unknown = null) {
      await settled();
      const run = of(name);
      writeOwnFile(join(run.order.plan.reportDir, 'verdict'), report.verdict);
      running.delete(name);
      run.end({ report, failure });
      await settled();
    },
  };
}
