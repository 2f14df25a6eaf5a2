import { reportJsonSchema } from '../model/schema/report.ts';
import { planSchema } from '../plan/schema.ts';

/** `schema plan|report`: the JSON Schema (2020-12). */
export function schemaText(of: 'plan' | 'report'): string {
  return `${JSON.stringify(of === 'plan' ? planSchema : reportJsonSchema(), null, 2)}\n`;
}
