import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import { planFrom } from '../../../src/source/plan-from.ts';

const folder = join(import.meta.dirname, '../../../docs/reference/plans');
const none = { values: {}, origins: {} };

test.each(readdirSync(folder))(
  'docs/reference/plans/%s is right, and is read as it is written back',
  async (name) => {
    const plan = await planFrom(join(folder, name), none, 'auto');
    const again = parsePlan(formatPlan(plan), 'again');
    const defaults = { seed: 1, provider: 'auto', traits: {} } as const;
    expect(resolvePlan(again, none, defaults)).toEqual(plan);
  },
);
