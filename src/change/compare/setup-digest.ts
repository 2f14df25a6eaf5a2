import { relative, resolve } from 'node:path';
import {
  chartFiles,
  type FileContext,
  filesDigest,
  pathDigest,
  releaseParts,
} from '../../kube/helm/chart-files.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isEncryptedSecret } from '../../kube/resolved/declared-secrets.ts';
import type { LintSource } from '../../lint/lint.ts';
import { blockedRoutes } from '../../lint/rules/lost-access.ts';
import { subjectsOf } from '../../lint/subject.ts';
import { asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type Plan } from '../../model/plan.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { remarksOfKind, unappliedFiles } from '../../model/remark.ts';
import { pathKind } from '../../platform/files.ts';
import { type Deployers, deployersOf } from '../../source/gitops/deployers.ts';
import { releasesIn } from '../../source/gitops/find-releases.ts';
import { Repository } from '../../source/gitops/repository.ts';
import type { RenderedChart } from '../../source/render/chart.ts';
import { destructiveWorkloads } from '../../source/select/destructive.ts';
import { relatedLeftOut, type SplitSource } from '../../source/select/left-out.ts';
import { bringsOperator } from '../../source/select/select-redis.ts';
import { clusterReads } from './cluster-reads.ts';
import { withoutIdleLabels } from './idle-labels.ts';
import { missingGeneratorFiles } from './lost-files.ts';

/** A set-up in the forms in which it is compared. It holds secrets, so it must not be printed. */
export interface SetupDigest {
  /** What the set-up is made from. Equal inputs are no change, even if a chart draws certificates. */
  readonly inputs: unknown;
  /** What decides whether other inputs need a run: the objects, and what a rendering may hide. */
  readonly effects: unknown;
  /** What decides whether there is anything to roll out. */
  readonly rendered: unknown;
  /** The part of that which only Helm's own upgrade renders. */
  readonly hidden?: unknown;
  /** What a run deploys. */
  readonly objects: readonly KubeObject[];
  /** The files that generators of Secrets lack. */
  readonly missingFiles: readonly string[];
  /** The files and folders that production applies and a run does not, from the working folder. */
  readonly unapplied: readonly string[];
  readonly ways: Deployers['ways'];
}

/** Reads the files of a source from the working folder, and renders nothing. */
export async function setupDigest(
  { setup }: Plan,
  { read, steps }: LintSource,
  context: FileContext,
): Promise<SetupDigest> {
  const declared = [...(setup.steps ?? []), setup];
  const sources = steps?.map(({ unmapped, chart }) => ({
    objects: unmapped,
    chart: chart?.rendered,
  })) ?? [read];
  const parts: SetupDigest[] = [];
  for (const [index, source] of isShipped(setup) ? [] : sources.entries()) {
    const own = declared[index] ?? setup;
    const leftOut = (own === setup && read.leftOut) || [];
    parts.push(await sourceParts({ ...source, leftOut }, own, context));
  }
  const files = await Promise.all(certificateFiles(setup).map((one) => pathDigest(one, context)));
  return {
    inputs: [files, ...parts.map(({ inputs }) => inputs)],
    effects: [files, ...parts.map(({ effects }) => effects)],
    rendered: [files, ...parts.map(({ rendered }) => rendered)],
    hidden: parts.flatMap(({ hidden }) => hidden ?? []),
    objects: parts.flatMap(({ objects }) => objects),
    missingFiles: parts.flatMap(({ missingFiles }) => missingFiles),
    unapplied: parts.flatMap(({ unapplied }) => unapplied),
    ways: parts.flatMap(({ ways }) => ways),
  };
}

export function certificateFiles({ tls, tlsClient }: Plan['setup']): readonly string[] {
  return [
    ...(tls?.kind === 'file' ? [tls.path] : []),
    ...(tlsClient?.kind === 'file' ? [tlsClient.certificate, tlsClient.key] : []),
  ];
}

async function sourceParts(
  source: SplitSource & { readonly chart?: RenderedChart | undefined },
  setup: Partial<Pick<Plan['setup'], 'chart' | 'manifests' | 'values' | 'site' | 'steps'>>,
  context: FileContext,
): Promise<SetupDigest> {
  const { objects, chart, leftOut = [] } = source;
  // With steps, what is left out depends on those. Only a run shows who uses an operator's Services.
  const mayHaveOperator = setup.steps || bringsOperator(objects);
  const related = mayHaveOperator ? leftOut : relatedLeftOut(source);
  const ignored = new Set(leftOut.filter((object) => !related.includes(object)));
  const relevant = [...objects, ...related, ...(chart?.laterHooks ?? [])];
  // An operator's selectors are in its code.
  const compared = comparable(
    mayHaveOperator ? relevant : withoutIdleLabels(relevant, [...relevant, ...ignored]),
  );
  const harm = {
    destructive: destructiveWorkloads(source).map((one) => [objectName(one.workload), one.effect]),
    blocked: blockedRoutes({ objects, leftOut, servers: subjectsOf(objects) }),
  };
  const missingFiles = missingGeneratorFiles([...objects, ...leftOut]);
  const { ways, remarks: ofDeployers } = deployersOf(setup, objects);
  const remarks = [...(chart?.remarks ?? []), ...ofDeployers];
  const unapplied = unappliedFiles(remarks).map((file) => relative('.', file));
  if (!chart) {
    return {
      inputs: [compared, harm],
      effects: [compared, harm],
      rendered: compared,
      objects,
      missingFiles,
      unapplied,
      ways,
    };
  }

  const { release } = chart;
  const files = await chartFiles(release, context);
  const declaration = await declarationParts(setup.chart ?? '', setup.site, context);
  const whole = chart.whole ?? chart;
  const ofChart = [...whole.objects, ...whole.laterHooks];
  const names = new Set(ofChart.map(objectName));
  const beside = comparable(relevant.filter((object) => !names.has(objectName(object))));
  const inputs = [
    beside,
    harm,
    filesDigest(files),
    await releaseParts(release, context),
    declaration?.files,
  ];
  const hidden = clusterReads(files, ofChart, ignored);
  const rendered = [compared, release.name, release.namespace, hidden];
  // A stand-in for an encrypted value is the same on both sides.
  const mayHaveStandIn =
    declaration?.hasUnknowns &&
    textsIn(compared).some((text) => release.passwords.some((one) => text.includes(one)));
  const unrendered = declaration?.isPartlyApplied || mayHaveStandIn ? declaration.files : null;
  // Steps may add APIs, for which the chart renders more.
  const effects = setup.steps ? inputs : [rendered, harm, release.actions, unrendered];
  return { inputs, effects, rendered, hidden, objects, missingFiles, unapplied, ways };
}

/** Secrets are decoded, so that a drawn password can be told from the text around it. */
function comparable(objects: readonly KubeObject[]): unknown {
  const decoded = (secret: KubeObject) =>
    Object.fromEntries(
      Object.entries(asMap(secret.data)).map(([key, value]) => [
        key,
        Buffer.from(String(value), 'base64').toString('latin1'),
      ]),
    );
  return objects
    .toSorted((a, b) => objectName(a).localeCompare(objectName(b)))
    .map((one) =>
      one.kind === 'Secret' && !isEncryptedSecret(one) ? { ...one, data: decoded(one) } : one,
    );
}

interface Declaration {
  readonly files: readonly string[];
  readonly hasUnknowns: boolean;
  readonly isPartlyApplied: boolean;
}

/** A GitOps release's files also hold what is not applied, such as encrypted values. */
async function declarationParts(
  path: string,
  site: string | undefined,
  context: FileContext,
): Promise<Declaration | null> {
  const hasDeclaration = isReleaseFile(path) && (await pathKind(path)) === 'file';
  if (!hasDeclaration) return null;
  const repository = Repository.around(path);
  const file = repository.inside('.', resolve(path)) ?? path;
  const releases = releasesIn(
    repository,
    file,
    null,
    site ? repository.fromRoot(site, file) : null,
  );
  const inputs = releases
    .flatMap((release) => release.inputs)
    .filter((input) => repository.has(input))
    .map((input) => repository.shown(input));
  return {
    files: await Promise.all([path, ...inputs].map((input) => pathDigest(input, context))),
    hasUnknowns: releases.some(({ unknowns }) => unknowns.length > 0),
    isPartlyApplied: releases.some(
      ({ problems, remarks }) => problems.length + remarksOfKind(remarks, 'not-applied').length > 0,
    ),
  };
}
