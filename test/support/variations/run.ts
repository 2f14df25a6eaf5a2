/** Makes a whole run of a variation, with the witness beside it. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '../../../src/provider/embedded/agent/image/tools.ts';
import { lintAgainstServers } from '../lint-against-servers.ts';
import { asPlainUser } from '../plain-user.ts';
import { openWorkspace, readReport, runTool } from '../run-tool.ts';
import { plainDesign, rootRows } from './bases.ts';
import { describeVariation, designOf, type Variation } from './draw.ts';
import { flagsOf, writePlan, writeSource } from './folder.ts';
import { type Judgement, judgeFigures, judgeVerdict } from './oracles.ts';
import type { Ack } from './witness.ts';
import { witnessRun } from './witness-process.ts';

export type Provider = 'embedded' | 'kind';

/** The program of `redis:6.2` is `$RKC_TEST_SERVERS/redis-6.2/bin/redis-server`. */
function serverProgram(image: string): string {
  const [family, version] = image.replace(/.*\//, '').split(':');
  return join(process.env.RKC_TEST_SERVERS ?? '', `${family}-${version}/bin/${family}-server`);
}

/**
 * The variation without what this machine cannot run, which is added to `missing`.
 * @param provider null where the source is only read
 */
export function runnableHere(
  variation: Variation,
  provider: Provider | null,
  missing: Set<string>,
): Variation {
  const isEmbedded = provider === 'embedded';
  const changes = variation.changes.filter(
    ({ made: { release, isKustomized, image, isPlainUser, proxyPort } }) => {
      const lack =
        (release && !findProgram('helm') && 'a chart: helm is not on PATH') ||
        (isKustomized &&
          !findProgram('kustomize') &&
          'a kustomization: kustomize is not on PATH') ||
        (image &&
          isEmbedded &&
          !existsSync(serverProgram(image)) &&
          `${image}: not in RKC_TEST_SERVERS`) ||
        (proxyPort && isEmbedded && !findProgram('haproxy') && 'a proxy: haproxy is not on PATH') ||
        (isPlainUser && provider === 'kind' && 'a plain user: only on embedded');
      if (lack) missing.add(lack);
      return !lack;
    },
  );
  const lacksRoot = isEmbedded && rootRows.includes(variation.row) && process.getuid?.() !== 0;
  if (lacksRoot) missing.add(`${variation.row}: it needs root`);
  return { ...variation, changes, row: lacksRoot ? plainDesign.row : variation.row };
}

function imageFlags(image: string, provider: Provider): string[] {
  if (image === plainDesign.image) return [];
  if (provider === 'embedded') return ['--image', `${image}=${serverProgram(image)}`];
  const isLocal =
    spawnSync('docker', ['image', 'inspect', image], { timeout: 60_000 }).status === 0;
  return isLocal ? ['--load-image', image] : [];
}

interface RunOptions {
  readonly provider: Provider;
  /** A built `dist/cli.cjs`. */
  readonly cli: string;
  /** Leaves the figures unchecked, which saves the witness's CPU. */
  readonly skipsWitness?: true;
  /** The folder in which to keep the source, the command and the evidence; null for none. */
  readonly keepIn: (judgement: Judgement) => string | null;
}

export async function runVariation(
  variation: Variation,
  { provider, cli, keepIn, skipsWitness }: RunOptions,
): Promise<Judgement> {
  using workspace = openWorkspace(cli);
  const { dir, reportDir } = workspace;
  const design = designOf(variation);
  writeSource(design, join(dir, 'source'));
  const args = [
    ...['run', ...writePlan(design, dir), '--provider', provider, '--seed', String(variation.seed)],
    ...[...flagsOf(design, './source'), ...imageFlags(design.image, provider)],
  ];
  const programs = design.release ? ['helm'] : design.isKustomized ? ['kustomize'] : [];
  const user = design.isPlainUser ? asPlainUser(workspace, programs) : workspace;
  let witnessed: Promise<Ack[] | string> = Promise.resolve([]);
  const output = await runTool(user, args, 'few', (run) => {
    if (skipsWitness) return;
    witnessed = witnessRun(run, workspace, design, provider === 'kind').catch(String);
  }).then(({ stderr, stdout }) => stderr + stdout, String);
  let judgement = judge(variation, reportDir, output, await witnessed);
  if (judgement.outcome === 'agrees') {
    const flags = flagsOf(design, join(dir, 'source'));
    const [detail] = (await lintAgainstServers(flags, readReport(reportDir).events)).contradictions;
    if (detail) judgement = { ...judgement, outcome: 'wrong-figure', detail };
  }
  const kept = keepIn(judgement);
  if (kept !== null) {
    rmSync(kept, { recursive: true, force: true });
    for (const name of ['source', 'plan.yaml', 'report', 'witness.ndjson']) {
      if (existsSync(join(dir, name)))
        cpSync(join(dir, name), join(kept, name), { recursive: true });
    }
    writeFileSync(
      join(kept, 'output.txt'),
      `${output}\n${judgement.outcome}: ${judgement.detail}\n`,
    );
    writeFileSync(
      join(kept, 'run.sh'),
      `# ${describeVariation(variation)}\nredis-k8s-chaos ${args.join(' ')}\n`,
    );
  }
  return judgement;
}

function judge(
  { base, row }: Variation,
  reportDir: string,
  output: string,
  acks: Ack[] | string,
): Judgement {
  if (!['report.json', 'history.ndjson'].every((name) => existsSync(join(reportDir, name)))) {
    return { outcome: 'no-verdict', detail: `no report: ${output.trim().split('\n').at(-1)}` };
  }
  const stored = readReport(reportDir);
  const verdict = judgeVerdict(base, stored.report);
  // A set-up that must fail before its first fault has no figures.
  if (base.failingCheck === 'topology-formed')
    return { ...verdict, verdict: stored.report.verdict };
  const figures: Judgement =
    typeof acks === 'string'
      ? { outcome: 'unwitnessed', detail: `witness: ${acks}` }
      : judgeFigures(stored, row, acks);
  const { outcome } = verdict.outcome === 'agrees' ? figures : verdict;
  return {
    outcome,
    verdict: stored.report.verdict,
    detail: `${verdict.detail}; ${figures.detail}`,
  };
}
