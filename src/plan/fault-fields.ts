import { needsUnnamedFault } from '../model/default-faults.ts';
import { defaultFault, faultClasses } from '../model/fault.ts';
import type { FaultStep } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { targetForms } from '../model/target.ts';
import { choice, duration, flag, integer, listOf, paths, positive, text } from './codec/codec.ts';
import { chartReference, chartValues, chartVersion, imagePair } from './codec/setup.ts';
import { setupStepsCodec } from './codec/setup-steps.ts';
import { faultName, type StepValues, steps } from './codec/steps.ts';
import { target } from './codec/target.ts';
import { field } from './field.ts';
import { chartReach, imageReach } from './reach.ts';

/** The settings of a step that differ from their defaults. */
function givenOf(step: FaultStep): StepValues {
  const { target: aim, awayMs, graceSeconds, byDefault: _, forcesElection: __, ...always } = step;
  return {
    ...always,
    ...(aim === null ? {} : { target: aim }),
    ...(awayMs === null ? {} : { awayMs }),
    ...(graceSeconds === null ? {} : { graceSeconds }),
  };
}

/** The plan's settings for faults: which, how often, and what the set-up claims to survive. */
export const faultFields = {
  fault: field('nothing', {
    path: 'faults.name',
    flag: 'fault',
    placeholder: 'NAME',
    codec: faultName,
    defaultText: `${defaultFault}, then a crash`,
    description: `the fault to inject (${defaultFault}: the master of the key hits)`,
    // A plan file that spelled the default out would lift a guard of an existing set-up,
    // and would override the crash and the aimed return.
    of(plan) {
      const { faults, setup } = plan;
      const isGuarded = setup.existing && faults.name === defaultFault && !faults.named;
      return isGuarded || needsUnnamedFault(plan) ? null : faults.name;
    },
  }),
  hold: field('nothing', {
    path: 'faults.hold',
    flag: 'hold',
    placeholder: 'MODE',
    codec: choice(['auto', 'none']),
    defaultText: 'auto',
    description:
      'whether a deleted pod is kept down until its replica is promoted, and a while longer',
    of: (plan) => plan.faults.hold,
  }),
  awayMs: field('nothing', {
    path: 'faults.away',
    flag: 'away',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: '5s, or the node timeout where that is longer',
    description: 'how much longer a held pod stays down, under load, once its replica is promoted',
    of: (plan) => plan.faults.awayMs,
  }),
  graceSeconds: field('nothing', {
    path: 'faults.graceSeconds',
    flag: 'grace',
    placeholder: 'SECONDS',
    codec: integer(0, 3600),
    defaultText: "the pod's own",
    description: 'grace period of the delete; 0 forces it',
    of: (plan) => plan.faults.graceSeconds,
  }),
  failovers: field('nothing', {
    path: 'faults.failovers',
    flag: 'failovers',
    placeholder: 'N',
    codec: integer(1, 1000),
    defaultText: '1; 3 with Sentinels',
    description: 'number of faults to inject in sequence',
    of: (plan) => plan.faults.failovers,
  }),
  target: field('nothing', {
    path: 'faults.target',
    flag: 'target',
    placeholder: 'WHO',
    codec: target(),
    defaultText: "the fault's own; with several faults, the master of the next shard each time",
    description: `the target server, resolved just before the fault: ${targetForms.join(', ')}`,
    of: (plan) => plan.faults.target ?? null,
  }),
  steps: field('parts', {
    path: 'faults.steps',
    flag: null,
    placeholder: null,
    codec: steps(),
    defaultText: null,
    description: 'a sequence of faults; a step inherits from faults what it does not set',
    of: (plan) => plan.faults.steps?.map(givenOf) ?? null,
  }),
  beside: field('nothing', {
    path: 'faults.beside',
    flag: 'beside',
    placeholder: 'FAULT',
    codec: faultName,
    defaultText: null,
    description:
      'another fault after the first one, on the same set-up, to compare how long writes stop (process-kill: without a shutdown)',
    of: () => null, // its two faults are the plan's steps
  }),
  operator: field('nothing', {
    path: 'faults.operator',
    flag: 'operator',
    placeholder: 'NAME',
    codec: text(),
    defaultText: 'the one whose service account may create pods',
    description: 'Deployment of the operator that operator-away scales down',
    of: (plan) => plan.faults.operator ?? null,
  }),
  backup: field('nothing', {
    path: 'faults.backup',
    flag: null,
    placeholder: 'NAME',
    codec: text(),
    defaultText: null,
    description: 'CronJob that makes the backup; it runs once before a fault that deletes claims',
    of: (plan) => plan.faults.backup ?? heldJob(plan, 'CronJob/'),
  }),
  restore: field('nothing', {
    path: 'faults.restore',
    flag: null,
    placeholder: 'NAME',
    codec: text(),
    defaultText: null,
    description: 'Job that restores the backup; it is held back until after that fault',
    of: (plan) => plan.faults.restore ?? heldJob(plan, 'Job/'),
  }),
  toImages: field(imageReach, {
    path: 'faults.toImages',
    flag: 'to-image',
    input: 'to-images',
    placeholder: 'NAME=NAME',
    codec: listOf(imagePair()),
    defaultText: null,
    description: 'the image that image-upgrade upgrades the servers to (repeatable)',
    of: (plan) => plan.faults.toImages ?? null,
  }),
  toManifests: field('files', {
    path: 'faults.toManifests',
    flag: 'to-manifests',
    placeholder: 'PATH',
    codec: paths(),
    defaultText: null,
    description: 'the manifests that the fault upgrade rolls out (repeatable)',
    of: (plan) => plan.faults.toManifests ?? null,
  }),
  toChart: field(chartReach, {
    path: 'faults.toChart',
    flag: 'to-chart',
    placeholder: 'CHART',
    codec: chartReference,
    defaultText: 'the same chart',
    description: 'the Helm chart that the fault upgrade rolls out',
    of: (plan) => plan.faults.toChart ?? null,
  }),
  toChartVersion: field('nothing', {
    path: 'faults.toChartVersion',
    flag: 'to-chart-version',
    placeholder: 'VERSION',
    codec: chartVersion,
    defaultText: 'the same; of another chart, the latest',
    description: 'version of the remote chart that the fault upgrade rolls out',
    of: (plan) => plan.faults.toChartVersion ?? null,
  }),
  toSteps: field('parts', {
    path: 'faults.toSteps',
    flag: null,
    placeholder: null,
    codec: setupStepsCodec(),
    defaultText: 'the same steps',
    description: 'setup.steps after the upgrade, such as with a new version of the operator',
    of: (plan) => plan.faults.toSteps ?? null,
  }),
  toValues: field('file', {
    path: 'faults.toValues',
    flag: 'to-values',
    placeholder: 'FILE',
    codec: listOf(text()),
    defaultText: 'the same values',
    description: 'the values files after the upgrade, in place of the first ones (repeatable)',
    of: (plan) => plan.faults.toValues ?? null,
  }),
  toSet: field('nothing', {
    path: 'faults.toSet',
    flag: 'to-set',
    placeholder: 'KEY=VALUE',
    codec: chartValues(),
    defaultText: null,
    description: 'one value of the chart that the upgrade adds or changes (repeatable)',
    of: (plan) => plan.faults.toSet ?? null,
  }),
  repetitions: field('nothing', {
    path: 'faults.repetitions',
    flag: 'repetitions',
    placeholder: 'N',
    codec: integer(1, 1000),
    defaultText: '1',
    description: 'how often the steps of a plan file are repeated',
    of: (plan) => ((plan.faults.steps?.length ?? 0) > 0 ? (plan.faults.repetitions ?? 1) : null),
  }),
  minutes: field('nothing', {
    path: 'faults.minutes',
    flag: 'minutes',
    placeholder: 'M',
    codec: positive(10_080),
    defaultText: null,
    description: 'keep injecting faults for this many minutes of load',
    of: (plan) => plan.faults.minutes ?? null,
  }),
  jitterMs: field('nothing', {
    path: 'faults.jitter',
    flag: 'jitter',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: '1s',
    description: 'longest random wait before each fault but the first; the seed draws it',
    of: (plan) => plan.faults.jitterMs ?? null,
  }),
  attempts: field('nothing', {
    path: 'faults.attempts',
    flag: 'attempts',
    placeholder: 'N',
    codec: integer(1, 3),
    defaultText: '3; 1 with --existing',
    description:
      'most attempts at a fault whose timing a stall or a failed election left undecided',
    of: (plan) => plan.faults.attempts ?? 1,
  }),
  crash: field('nothing', {
    path: 'faults.crash',
    flag: 'crash',
    placeholder: null,
    codec: flag(),
    defaultText: 'the default faults end with a crash',
    description:
      'end the default faults by killing the master, so that it cannot save or hand over; true also lets a lone server return from a named kill to its last snapshot',
    of: (plan) => plan.faults.crash ?? null,
  }),
  keepGoing: field('nothing', {
    path: 'faults.keepGoing',
    flag: 'keep-going',
    placeholder: null,
    codec: flag(),
    defaultText: 'false',
    description:
      'continue with the next fault even after a consistency violation or a failed recovery',
    of: (plan) => plan.faults.keepGoing ?? null,
  }),
  assertOnly: field('nothing', {
    path: 'faults.assertOnly',
    flag: 'assert-only',
    placeholder: null,
    codec: flag(),
    defaultText: 'false',
    description: 'check the set-up with an observer pod, without load or faults',
    of: (plan) => plan.faults.assertOnly,
  }),
  claims: field('nothing', {
    path: 'faults.claims',
    flag: 'claims',
    placeholder: 'CLASSES',
    codec: listOf(choice(faultClasses)),
    defaultText:
      'one-pod; in a suite also all if every server saves to a claim; for cluster-dns, cluster-handover and sentinel-claims also all; for the hardened topologies every class',
    description:
      'the classes of fault that the set-up should survive (a list; no class includes another); another fault may cause an outage and lose the data whose storage it destroys, but never cause a duplicate or two owners',
    of: ({ faults }) => (faults.defaultClaims ? null : faults.claims),
  }),
};

/** The replay of a run that was derived from a drill must hold the same Jobs back. */
function heldJob({ setup }: Plan, prefix: string): string | null {
  return (
    setup.drill?.held.findLast((name) => name.startsWith(prefix))?.slice(prefix.length) ?? null
  );
}
