import { stringify } from 'yaml';
import { canonicalJson } from '../model/json-value.ts';
import type { Plan } from '../model/plan.ts';
import { planField, planFieldIds } from './fields.ts';
import type { PlanFieldId } from './plan-values.ts';

/**
 * Writes a plan as a plan file that asks for exactly this plan, including the seed. Unset settings
 * are left out.
 */
export function formatPlan(plan: Plan): string {
  const root: Record<string, unknown> = {};
  for (const id of planFieldIds) {
    const field = planField(id);
    const value = field.of(plan);
    // An empty `assumes` stays, because it says that the author assumed nothing.
    const isEmpty = Array.isArray(value) && value.length === 0 && id !== 'assumes';
    if (value === null || isEmpty) continue;
    const yaml = field.codec.toYaml(value);
    const [section = '', key] = field.path.split('.');
    if (key === undefined) {
      root[section] = yaml;
    } else {
      const inner = (root[section] ?? {}) as Record<string, unknown>;
      inner[key] = yaml;
      root[section] = inner;
    }
  }
  return stringify(root, { lineWidth: 0 });
}

/** The flags that give a setting this value; null when there are none. */
export function flagWords(id: PlanFieldId, value: unknown): readonly string[] | null {
  const { flag, codec } = planField(id);
  if (flag === null) return null;
  if (typeof value === 'boolean') return [value ? `--${flag}` : `--${flag}=false`];
  const written = id === 'manifests' ? String(value).split('\n') : codec.toYaml(value);
  const texts = [written].flat().map(String);
  if (texts.length === 0) return [];
  const parsed = texts.map((text) => codec.fromText(text));
  if (parsed.includes(undefined)) return null;
  const isSame = canonicalJson(codec.join?.(parsed) ?? parsed[0]) === canonicalJson(value);
  return isSame ? texts.flatMap((text) => [`--${flag}`, text]) : null;
}
