import { failsOn } from '../lint/gate.ts';
import { lint } from '../lint/lint.ts';
import { rowsText } from '../lint/live/text.ts';
import { writeSarif } from '../lint/sarif.ts';
import { lintText, totalLines } from '../lint/text.ts';
import { exitCodes } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { systemClock } from '../platform/clock.ts';
import { print, shownCall } from '../platform/outlet.ts';
import { filterOf } from '../redact/filter.ts';
import type { Address } from '../redis/address.ts';
import { printResult } from './print-summary.ts';

interface LintInvocation {
  readonly planPath: string | null;
  readonly flags: PlanSource;
  readonly failOn: FailOn;
  readonly sarif: string | null;
  readonly annotations: boolean;
  readonly live?: true;
  readonly stateOnly?: true;
  readonly serve?: Address;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
}

export async function lintCommand(
  {
    planPath,
    flags,
    failOn,
    sarif,
    annotations,
    live,
    stateOnly,
    serve,
    json,
    quiet,
    verbose,
  }: LintInvocation,
  signal: AbortSignal,
): Promise<number> {
  const read = async (until: AbortSignal) =>
    (await import('../lint/live/lint-live.ts')).lintLive(flags, until, { stateOnly });
  if (serve) {
    const { serveLive } = await import('../lint/live/serve.ts');
    const { namespace = null } = flags.values;
    const log = (text: string) => print(`${text}\n`);
    // A monitor forgets the secrets of each reading.
    const readOnce = (until: AbortSignal) => shownCall(filterOf, () => read(until));
    return serveLive(
      { address: serve, namespace, clock: systemClock, read: readOnce, log },
      signal,
    );
  }
  const cluster = live && (await read(signal));
  const result = cluster ?? (await lint(planPath, flags, signal));
  if (cluster && !json) printResult(cluster, false, rowsText);
  if (sarif !== null) await writeSarif(sarif, result);
  if (annotations) {
    const { annotateFindings } = await import('../action/lint-step.ts');
    annotateFindings(result.findings);
    printResult(result, false, totalLines);
  } else {
    const detail = quiet ? 'quiet' : verbose ? 'verbose' : 'short';
    printResult(result, json, (safe) => lintText(safe, detail));
  }
  return failsOn(failOn, result) ? exitCodes.fail : exitCodes.pass;
}
