import {
  lastSlot,
  parseTarget,
  type TargetSpec,
  targetForms,
  targetText,
} from '../../model/target.ts';
import { didYouMean } from '../../model/text/suggestion.ts';
import type { Codec } from './codec.ts';

/** `master-of:hits`, `pod:redis-0`, `random`; in a plan file as on the command line. */
export function target(): Codec<TargetSpec> {
  const read = (value: unknown) => (typeof value === 'string' ? parseTarget(value) : undefined);
  return {
    expected: `one of ${targetForms.join(', ')}`,
    schema: {
      type: 'string',
      pattern:
        '^(any-master|each-master|any-replica|random|sentinel|(master-of|replica-of|pod):.+|(master-of-slot|replica-of-slot):\\d{1,5})$',
    },
    fromYaml: read,
    fromText: read,
    toYaml: targetText,
    join: null,
    names: null,
    secret: false,
    hint(value) {
      const [form = ''] = String(value).split(':');
      if (form === 'proxy') return '; the fault proxy-delete hits a proxy by itself';
      if (form.endsWith('-slot')) return `; slots are numbered from 0 to ${lastSlot}`;
      return forms.includes(form) ? '' : didYouMean(form, forms);
    },
  };
}

const forms = targetForms.map((form) => form.split(':')[0] ?? form);
