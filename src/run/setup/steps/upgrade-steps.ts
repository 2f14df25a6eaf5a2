/** Upgrades what the plan's steps have installed, and the set-up after them. */

import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { OperatorChange, StepChange, StepChart } from '../../../source/step.ts';
import { renderedAsUpgrade } from '../../../source/upgrade/render-upgrade.ts';
import type { RunContext } from '../../context.ts';
import { providerFor } from '../../context.ts';
import {
  awaitDefinitions,
  type Installer,
  isReleaseInstalled,
  openInstaller,
} from '../chart/installer.ts';
import { among, helmObjects, releaseObjects } from '../chart/release-steps.ts';
import { besideChart, changedObjects, isRepeatedTask } from '../upgrade/operator-change.ts';
import { runSteps } from './run-steps.ts';

/**
 * Renders each new chart against its installed release, so that it keeps the passwords that it looks up.
 * @param installed the objects of all steps, as Helm has rendered them on the cluster
 */
export async function renderedAgainst(
  run: RunContext,
  change: OperatorChange,
  installed: readonly KubeObject[],
): Promise<OperatorChange> {
  const steps: StepChange[] = [];
  for (const { old, next } of change.steps) {
    if (!old.chart || !next.chart) {
      steps.push({ old, next });
      continue;
    }
    const here = installed.filter(
      ({ metadata }) => (metadata.namespace ?? old.namespace) === old.namespace,
    );
    const objects = old.objects.map((one) => among(here, [one])[0] ?? one);
    const { rendered: offline, select, finish } = next.chart;
    const live = await (await installerOf(run, next.chart))?.render('upgrade', offline);
    const whole =
      typeof live === 'object'
        ? live
        : await renderedAsUpgrade(offline, { objects, chart: old.chart.rendered }, run.signal);
    const rendered = select?.(whole) ?? whole;
    steps.push({
      old: { ...old, objects },
      next: {
        ...next,
        chart: { ...next.chart, rendered },
        objects: [...besideChart(next), ...finish(rendered.objects)],
      },
    });
  }
  return { ...change, steps };
}

/**
 * Applies the objects of a changed step, with Helm where Helm has installed it.
 * @throws UsageError for an object that is refused; SetupBroken for a failed hook
 */
export async function applyChangedStep(
  run: RunContext,
  { old, next }: StepChange,
  rolledOut: readonly KubeObject[],
): Promise<void> {
  const { chart, ...step } = next;
  const objects = rolledOut.flatMap((one) =>
    isRepeatedTask(old, one) ? among(old.objects, [one]) : one,
  );
  const installer = chart?.rendered.isLive ? await installerOf(run, chart) : null;
  const ofRelease = chart && installer ? releaseObjects(chart.rendered, objects, chart.finish) : [];
  const ofHelm = among(objects, ofRelease);
  const changed = changedObjects(old, objects).filter((one) => !ofHelm.includes(one));
  // A resource's new fields are refused until its definition has them.
  const definitions = changed.filter(({ kind }) => kind === 'CustomResourceDefinition');
  if (definitions.length > 0) await run.provider.apply(definitions, run.signal);
  await awaitDefinitions(run, definitions);
  const waitFor = step.command === null ? [] : step.waitFor;
  await runSteps(run, [{ ...step, objects: changed, waitFor }]);
  if (!chart || !installer) return;
  await using helm = await installer.start('upgrade', chart.rendered, ofRelease);
  await helm.wait();
}

/** Null unless Helm has installed the chart's release. */
async function installerOf(
  run: RunContext,
  { rendered, namespace }: StepChart,
): Promise<Installer | null> {
  const provider = providerFor(run, namespace);
  const installer = await openInstaller({ ...run, provider }, namespace, helmObjects(rendered));
  if (installer === null || typeof installer === 'string') return null;
  return (await isReleaseInstalled({ ...run, provider }, rendered.release.name)) ? installer : null;
}
