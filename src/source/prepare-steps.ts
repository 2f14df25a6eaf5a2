import { definedApis } from '../kube/defined-kinds.ts';
import { mapImages } from '../kube/images.ts';
import type { ProgramSearch } from '../kube/kustomize/program.ts';
import { addRunLabels, namespaceOf } from '../kube/labels.ts';
import { observerManifests } from '../kube/shipped.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type AwaitedObject, hasUpgrade, type Plan, type SetupStep } from '../model/plan.ts';
import type { Remark } from '../model/remark.ts';
import { usualCondition } from '../plan/codec/setup-steps.ts';
import { renderPlanChart } from './helm/render-plan-chart.ts';
import { checkDeclaredProbes, refuseHiddenValues } from './probe-targets.ts';
import type { RenderedChart } from './render/chart.ts';
import { selectForPlan } from './select/plan-selection.ts';
import { refuseOnlyDragonfly } from './server/unsupported.ts';
import type { Setup } from './setup.ts';
import { manifestsOf, type Where } from './source.ts';
import type { PreparedStep, StepChart } from './step.ts';

interface Loaded {
  readonly objects: readonly KubeObject[];
  readonly remarks: readonly Remark[];
  readonly rendered?: RenderedChart;
  readonly select?: StepChart['select'];
}

/** Loads and renders the plan's steps, with the set-up itself as the last; touches nothing. */
export async function prepareSteps(
  plan: Plan,
  runId: string,
  where: Where,
  search: Partial<ProgramSearch>,
): Promise<{ readonly steps: readonly PreparedStep[]; readonly setup: Setup }> {
  const { steps: given = [], manifests, chart, images, ...settings } = plan.setup;
  const own: SetupStep = { ...settings, ...(manifests && { manifests }), ...(chart && { chart }) };
  const loaded: (Omit<PreparedStep, 'namespace' | 'unmapped'> &
    Loaded & { readonly wanted?: string | undefined })[] = [];
  let leftOut: readonly KubeObject[] | undefined;
  for (const [index, step] of [...given, own].entries()) {
    const wanted = step.namespace;
    const isPartial = step === own && plan.setup.onlyRedis === true;
    const whole = await objectsOf(
      step,
      wanted ?? plan.provider.namespace ?? where.namespace,
      isPartial,
    );
    const isSelected = isPartial || (step === own && plan.setup.exclude);
    const { objects, ...rest } = isSelected ? selected(whole) : whole;
    const what = step.manifests?.replaceAll('\n', ', ') ?? step.chart ?? step.command;
    loaded.push({
      called: step === own ? 'the set-up' : `step ${index + 1} (${what})`,
      objects,
      ...rest,
      wanted,
      command: step.command ?? null,
      // The set-up itself needs no wait here, because its servers are awaited later.
      waitFor: step === own ? [] : [...objects.flatMap(readinessWaits), ...(step.waitFor ?? [])],
    });
  }
  const { probes = [] } = plan;
  const all = loaded.flatMap(({ objects }) => objects);
  if (plan.setup.selector === null) refuseOnlyDragonfly(all);
  // An image may be in any step, or be that of our own pods, of a client, of a probe or of
  // the other side of an upgrade.
  const hasNamedClient = plan.load.clients?.some(({ informational }) => !informational) ?? false;
  const allowUnused =
    hasUpgrade(plan) || hasNamedClient || probes.some(({ target }) => target.kind === 'image');
  mapImages([...all, ...(await observerManifests())], images, { allowUnused });
  const named = loaded.map(({ wanted, objects }) => (wanted ? null : namespaceOf(objects)));
  const runNamespace =
    plan.provider.namespace ??
    named.at(-1) ??
    loaded.at(-1)?.rendered?.release.namespace ??
    named.find((name) => name !== null) ??
    where.namespace;
  const { clusterScoped } = where;
  const remarks = new Set(loaded.flatMap((step) => step.remarks));
  const steps = loaded.map(
    ({ remarks: _, rendered, select, wanted, ...step }, index): PreparedStep => {
      const namespace = wanted ?? (index < given.length ? named[index] : null) ?? runNamespace;
      const { objects, used } = mapImages(step.objects, images, { allowUnused: true });
      for (const { image, to } of used) remarks.add(`image ${image} runs as ${to}`);
      const labels = { runId, namespace, clusterScoped };
      const finish = (live: readonly KubeObject[]) =>
        addRunLabels(mapImages(live, images, { allowUnused: true }).objects, labels);
      const chart = rendered && {
        chart: { rendered, namespace, finish, ...(select && { select }) },
      };
      return {
        ...step,
        ...chart,
        namespace,
        unmapped: step.objects,
        objects: addRunLabels(objects, labels),
      };
    },
  );
  const objects = steps.flatMap((step) => step.objects);
  refuseHiddenValues(probes);
  checkDeclaredProbes(probes, { namespace: runNamespace, objects, leftOut });
  const pending = pendingSetup(plan, { namespace: runNamespace, objects, remarks: [...remarks] });
  const releases = loaded.flatMap(({ rendered }) => rendered?.release ?? []);
  return { steps, setup: { ...pending, releases, ...(leftOut && { leftOut }) } };

  /** The steps are prerequisites, so only the set-up itself loses objects. */
  function selected({ objects: all, remarks: said, rendered }: Loaded): Loaded {
    const ofSteps = loaded.flatMap((step) => step.objects);
    const files = all.filter((object) => !rendered?.objects.includes(object));
    const selection = selectForPlan(plan, files, rendered ?? null, { ofSteps });
    const { beside, chart: part } = selection;
    leftOut = selection.leftOut;
    const ofFiles = said.filter((remark) => !rendered?.remarks.includes(remark));
    return {
      objects: [...beside, ...(part?.objects ?? [])],
      remarks: [...(part?.remarks ?? []), ...ofFiles, ...selection.remarks],
      ...(part && { rendered: part }),
      select: (live) => selectForPlan(plan, files, live, { ofSteps }).chart ?? live,
    };
  }

  async function objectsOf(
    step: SetupStep,
    inNamespace: string,
    isPartial: boolean,
  ): Promise<Loaded> {
    const none = { objects: [], remarks: [] };
    const files =
      step.manifests === undefined
        ? none
        : (where.read?.get(step.manifests) ??
          (await manifestsOf(
            step.manifests,
            { ...search, kubeVersion: where.capabilities?.kubeVersion },
            isPartial,
            step === own ? plan.setup : undefined,
            plan.setup.dropFields,
          )));
    if (step.chart === undefined) return files;
    const known = where.capabilities ?? { kubeVersion: null };
    const defined = loaded.flatMap(({ objects }) => objects.flatMap(definedApis));
    const capabilities = { ...known, apiVersions: [...(known.apiVersions ?? []), ...defined] };
    const { dropFields } = plan.setup;
    const chart = { ...step, dropFields, path: step.chart, namespace: inNamespace, capabilities };
    // A chart without a namespace of its own is rendered already, for the namespace of the run.
    const mayMove = step === own && given.every((one) => !one.chart || one.namespace);
    const beside = mayMove ? files.objects : null;
    const rendered = await renderPlanChart(plan, chart, { beside, isNext: false }, search);
    const remarks = [...rendered.remarks, ...files.remarks];
    return { objects: [...files.objects, ...rendered.objects], remarks, rendered };
  }
}

/** Objects that others can use only once they are ready. */
function readinessWaits({ kind, metadata: { name } }: KubeObject): readonly AwaitedObject[] {
  return ['CustomResourceDefinition', 'Deployment'].includes(kind)
    ? [{ kind, name, condition: usualCondition(kind) }]
    : [];
}

/** What is known of a set-up before its servers exist. */
function pendingSetup(
  { setup, load }: Plan,
  { namespace, objects, remarks }: Pick<Setup, 'namespace' | 'objects' | 'remarks'>,
): Setup {
  return {
    topology: setup.topology,
    shipped: false,
    namespace,
    objects,
    applied: objects,
    remarks,
    existing: null,
    token: '',
    app: { service: load.service ?? '', own: load.service === null },
    observerService: '',
    observerPod: null,
    redisPorts: new Map(),
    sentinelPorts: new Map(),
    selector: null,
    password: null,
    user: null,
    tls: false,
    sentinelPassword: null,
  };
}
