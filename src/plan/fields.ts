import { assertFields } from './assert-fields.ts';
import { choice, flag, integer, text } from './codec/codec.ts';
import { faultFields } from './fault-fields.ts';
import { field, type PlanField } from './field.ts';
import { providerFields } from './provider-fields.ts';
import { setupFields } from './setup-fields.ts';
import { workloadFields } from './workload-fields.ts';

/** The format of this version's plan files. */
export const apiVersion = 'redis-k8s-chaos/v1' as const;

/**
 * The one table from which the plan file, its schema, the flags, the help, the Action's inputs
 * and the type `PlanValues` are made.
 */
export const planFields = {
  apiVersion: field('nothing', {
    path: 'apiVersion',
    flag: null,
    placeholder: null,
    codec: choice([apiVersion]),
    defaultText: apiVersion,
    description: 'format of the plan file',
    of: () => apiVersion,
  }),
  ...providerFields,
  ...setupFields,
  ...faultFields,
  ...workloadFields,
  ...assertFields,
  seed: field('nothing', {
    path: 'seed',
    flag: 'seed',
    placeholder: 'N',
    codec: integer(0, 0xffff_ffff),
    defaultText: 'random, printed',
    description: 'the same seed makes the same choices',
    of: (plan) => plan.seed,
  }),
  reportDir: field('file', {
    path: 'reportDir',
    flag: 'report-dir',
    placeholder: 'DIR',
    codec: text(),
    defaultText: 'report',
    description: 'folder of the report',
    of: (plan) => plan.reportDir,
  }),
  compress: field('nothing', {
    path: 'compress',
    flag: 'compress',
    placeholder: null,
    codec: flag(),
    defaultText: 'false',
    description: 'store the history with gzip, as history.ndjson.gz',
    of: (plan) => plan.compress ?? null,
  }),
  keep: field('nothing', {
    path: 'keep',
    flag: 'keep',
    placeholder: 'WHEN',
    codec: choice(['always', 'on-failure', 'never']),
    defaultText: 'never',
    description: 'when to keep the set-up afterwards',
    of: (plan) => plan.keep,
  }),
};

type FieldId = keyof typeof planFields;

export const planFieldIds = Object.keys(planFields) as readonly FieldId[];

/** The field without the type of its value, for code that treats all fields alike. */
export function planField(id: FieldId): PlanField<unknown> {
  return planFields[id] as PlanField<unknown>;
}

/** The Action's input for a field; null when it is only in plan files. */
export function inputName(id: FieldId): string | null {
  const { input, flag } = planField(id);
  return input ?? flag;
}
