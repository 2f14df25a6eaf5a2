import { builtFaults, findFault } from '../fault/catalogue.ts';
import { exitCodes } from '../model/verdict/verdict.ts';
import { runProcess } from '../platform/process.ts';
import { findProgram } from '../provider/embedded/agent/image/tools.ts';
import { probeDisks } from '../provider/embedded/disk-probe.ts';
import { probeEmbedded } from '../provider/embedded/probe.ts';
import { needsDisks } from '../source/target/fault-fit.ts';
import { printResult } from './print-summary.ts';

interface Diagnosis {
  readonly provider: 'embedded' | 'kind';
  readonly ok: boolean;
  readonly detail: string;
  readonly remedy: string | null;
}

/** `doctor`: really tries what each provider needs, and says how to get what is missing. */
export async function doctorCommand(
  output: { readonly json: boolean },
  signal: AbortSignal,
): Promise<number> {
  const diagnoses = [await diagnoseEmbedded(signal), await diagnoseKind(signal)];
  printResult({ node: process.version, diagnoses }, output.json, (safe) => [
    `Node ${safe.node} on ${process.platform}`,
    ...safe.diagnoses.flatMap(({ provider, ok, detail, remedy }) => [
      `${ok ? 'ok     ' : 'missing'} ${provider}: ${detail}`,
      ...(remedy === null ? [] : [`        ${remedy}`]),
    ]),
  ]);
  return diagnoses.some(({ ok }) => ok) ? exitCodes.pass : exitCodes.error;
}

async function diagnoseEmbedded(signal: AbortSignal): Promise<Diagnosis> {
  const probe = await probeEmbedded(signal);
  const busybox = findProgram('busybox')
    ? 'busybox is installed'
    : 'busybox is not installed, which matters only to the scripts of Alpine and busybox images (Debian: apt-get install busybox-static)';
  return probe.ok
    ? {
        provider: 'embedded',
        ok: true,
        detail: `namespaces, links, rules and mounts work; ${busybox}; ${await diagnoseDisks(signal)}`,
        remedy: null,
      }
    : { provider: 'embedded', ok: false, detail: probe.reason, remedy: probe.remedy };
}

async function diagnoseDisks(signal: AbortSignal): Promise<string> {
  const parts: string[] = [];
  for (const fault of builtFaults) {
    const needs = findFault(fault).needs('auto');
    if (!needsDisks(needs)) continue;
    const lack = await probeDisks(needs.includes('disk-power'), signal);
    parts.push(`--fault ${fault} ${lack === null ? 'works' : `does not work, because ${lack}`}`);
  }
  return parts.join('; ');
}

async function diagnoseKind(signal: AbortSignal): Promise<Diagnosis> {
  const engines = await Promise.all(
    ['docker', 'podman'].map(async (engine) => ({
      engine,
      error: await answers(engine, ['info'], signal),
    })),
  );
  const working = engines.find(({ error }) => error === null);
  if (!working) {
    return {
      provider: 'kind',
      ok: false,
      detail: engines.map(({ engine, error }) => `${engine}: ${error}`).join('; '),
      remedy: 'Start Docker (or Podman): kind runs the cluster in its containers.',
    };
  }
  const kind = await answers('kind', ['version'], signal);
  const detail =
    kind === null ? 'kind is on PATH' : 'kind is not on PATH; the pinned version is downloaded';
  return {
    provider: 'kind',
    ok: true,
    detail: `${working.engine} answers; ${detail}`,
    remedy: null,
  };
}

/** Null when the program ran and exited 0; otherwise the reason in one line. */
async function answers(
  command: string,
  args: readonly string[],
  signal: AbortSignal,
): Promise<string | null> {
  try {
    const result = await runProcess(command, args, { timeoutMs: 5000, signal });
    if (result.exitCode === 0) return null;
    return result.stderr.toString('utf8').trim().split('\n')[0] || `exit code ${result.exitCode}`;
  } catch (error) {
    signal.throwIfAborted();
    return error instanceof Error ? error.message : String(error);
  }
}
