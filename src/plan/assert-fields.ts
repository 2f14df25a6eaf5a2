import { choice, duration, listOf, size, text } from './codec/codec.ts';
import { checksThatFail } from './codec/steps.ts';
import { field } from './field.ts';

/** The plan's settings for what must hold. */
export const assertFields = {
  outageBudgetMs: field('nothing', {
    path: 'assert.outageBudget',
    flag: 'outage-budget',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: 'the longest predicted outage + 3s',
    description: 'longest time without an acknowledged write',
    of: (plan) => plan.assert.outageBudgetMs,
  }),
  greenWithinMs: field('nothing', {
    path: 'assert.greenWithin',
    flag: 'green-within',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: "60s and what the pods' probes allow",
    description:
      'how long the set-up may take to become healthy, at the start and after each fault',
    of: (plan) => plan.assert.greenWithinMs ?? null,
  }),
  loss: field('nothing', {
    path: 'assert.loss',
    flag: 'loss',
    placeholder: 'RULE',
    codec: choice(['window', 'strict', 'any']),
    defaultText: 'window',
    description:
      "which acknowledged writes may be lost: those of the fault's window, none (strict), or any, as in a cache",
    of: (plan) => plan.assert.loss,
  }),
  restoreLossMs: field('nothing', {
    path: 'assert.restoreLoss',
    flag: null,
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: null,
    description: 'how much of the latest writes a restore may lose after every copy was destroyed',
    of: (plan) => plan.assert.restoreLossMs ?? null,
  }),
  acceptRegression: field('nothing', {
    path: 'assert.acceptRegression',
    flag: null,
    placeholder: 'REASON',
    codec: text(),
    defaultText: null,
    description:
      "waivers for a chart that cannot carry their annotation, or why the failover may get worse; they count while the base's plan lacks them",
    of: (plan) => plan.assert.acceptRegression ?? null,
  }),
  mustFail: field('nothing', {
    path: 'assert.mustFail',
    flag: 'must-fail',
    placeholder: 'CHECKS',
    codec: listOf(choice(checksThatFail)),
    defaultText: null,
    description: 'checks that are expected to fail (a list); the run passes only if they do',
    of: (plan) => plan.assert.mustFail ?? null,
  }),
  subscribers: field('nothing', {
    path: 'assert.subscribers',
    flag: 'subscribers',
    placeholder: 'CHANNELS',
    codec: listOf(text({ expected: 'a channel, a prefix with *, or none' })),
    defaultText: 'inconclusive if one is gone',
    description:
      'channels on which your app must subscribe again after a fault (a list of names or PREFIX*), or none',
    of: (plan) => plan.assert.subscribers ?? null,
  }),
  projectToBytes: field('nothing', {
    path: 'assert.projectTo',
    flag: 'project-to',
    placeholder: 'SIZE',
    codec: size(),
    defaultText: null,
    description:
      'size of the production data; warns of limits that the measured rates would pass at that size',
    of: (plan) => plan.assert.projectToBytes ?? null,
  }),
};
