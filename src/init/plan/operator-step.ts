/** Renders what may install an operator, and repairs its step for a new cluster. */
import { definedApis, undefinedResources } from '../../kube/defined-kinds.ts';
import { chartContent, defaultsIn } from '../../kube/helm/chart-content.ts';
import { keyOfPath, leavesOf, merged } from '../../kube/helm/values-tree.ts';
import { namespaceOf } from '../../kube/labels.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupStep } from '../../model/plan.ts';
import { notAppliedWarnings } from '../../source/gitops/declared-release.ts';
import { operatorsIn } from '../../source/parts/workloads.ts';
import { podReferences } from '../../source/select/related-objects.ts';
import type { Source } from '../../source/source.ts';
import type { OperatorSource } from '../search/operators.ts';
import { wordsIn } from '../search/signs.ts';

export type RenderStep = (step: SetupStep) => Promise<Source>;
type RenderError = UsageError | InfrastructureError;

export interface OperatorStep {
  readonly step: SetupStep;
  readonly rendered: Source;
  /** How the step differs from what the repository declares; one line each. */
  readonly notes: readonly string[];
}

function hasOperator(objects: readonly KubeObject[], resource: KubeObject): boolean {
  return undefinedResources([resource], objects).length === 0 && operatorsIn(objects).length > 0;
}

/** @returns null if the source does not install the resource's operator, and an error if that is unknown */
export async function operatorStep(
  { path, step, fallbacks }: OperatorSource,
  resource: KubeObject,
  render: RenderStep,
): Promise<OperatorStep | RenderError | null> {
  const declared = await tryStep(step, resource, render);
  if (!(declared instanceof Error)) {
    const { objects } = declared.rendered;
    if (hasOperator(objects, resource)) return withoutUndefinedKinds(declared, resource, render);
    // A source with other definitions is another operator, or another version.
    if (objects.flatMap(definedApis).length > 0) return null;
  }
  const error = declared instanceof Error ? declared : null;
  for (const fallback of fallbacks) {
    const other = await tryStep(fallback, resource, render);
    if (other instanceof Error || !hasOperator(other.rendered.objects, resource)) continue;
    const why = error ? 'cannot be rendered here' : `lacks the definition of ${resource.kind}`;
    const note = `${path} ${why}, so the step installs the same version of its chart from ${fallback.repo ?? fallback.chart}`;
    return withoutUndefinedKinds({ ...other, notes: [...other.notes, note] }, resource, render);
  }
  return error;
}

/** A chart's step always gets a namespace, because its role bindings are rendered for one. */
async function tryStep(
  step: SetupStep,
  resource: KubeObject,
  render: RenderStep,
): Promise<OperatorStep | RenderError> {
  const within = (namespace: string): SetupStep =>
    step.chart === undefined ? step : { ...step, namespace };
  const wanted = step.namespace ?? resource.metadata.namespace ?? 'default';
  try {
    const rendered = await render(within(wanted));
    const notes = notAppliedWarnings(rendered.remarks);
    return { step: within(namespaceOf(rendered.objects) ?? wanted), rendered, notes };
  } catch (error) {
    if (error instanceof UsageError || error instanceof InfrastructureError) return error;
    throw error;
  }
}

/** Switches off what needs another operator, such as cert-manager, if the chart works without it. */
async function withoutUndefinedKinds(
  given: OperatorStep,
  resource: KubeObject,
  render: RenderStep,
): Promise<OperatorStep> {
  let best = given;
  for (const key of switchesOf(given.rendered)) {
    const set = [...(best.step.set ?? []), `${key}=false`];
    const tried = await tryStep({ ...best.step, set }, resource, render);
    if (tried instanceof Error) continue;
    const { objects } = tried.rendered;
    const names = objects.map(objectName);
    const gone = undefinedResources(best.rendered.objects).filter(
      (one) => !names.includes(objectName(one)),
    );
    if (gone.length === 0 || !hasOperator(objects, resource) || lacksSecretOf(gone, objects))
      continue;
    const note = `the operator's step sets ${key}=false, because a new cluster has no definition for ${gone.map(objectName).join(', ')}`;
    best = { ...tried, notes: [...best.notes, note] };
  }
  return best;
}

/** The chart's switches that are named after an undefined kind or its API group. */
function switchesOf({ chart, objects }: Source): string[] {
  if (chart === undefined) return [];
  const letters = (name: string): string => wordsIn(name).join('');
  const names = undefinedResources(objects).flatMap(({ kind, apiVersion }) => [
    kind,
    apiVersion.replace(/\..*/, ''),
  ]);
  const { release } = chart;
  return leavesOf(merged(defaultsIn(chartContent(release.chart)), release.values.declared ?? {}))
    .filter(([, value]) => typeof value === 'boolean')
    .map(([path]) => keyOfPath(path))
    .filter((key) => names.some((name) => letters(key).includes(letters(name))));
}

/** Without cert-manager, some charts expect the user to supply the certificate. */
function lacksSecretOf(gone: readonly KubeObject[], objects: readonly KubeObject[]): boolean {
  const present = objects.map(objectName);
  return operatorsIn(objects)
    .flatMap(podReferences)
    .filter(({ kind, name }) => kind === 'Secret' && textsIn(gone).includes(name))
    .some(({ name }) => !present.includes(`Secret ${name}`));
}
