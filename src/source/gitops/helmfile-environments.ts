import { posix } from 'node:path';
import { parseValues } from '../../kube/helm/values-tree.ts';
import type { Repository } from './repository.ts';

/**
 * The environments that a Helmfile and its bases name, in their order. It runs nothing, so a name
 * that a template computes is missing.
 */
export function helmfileEnvironments(repository: Repository, file: string): string[] {
  const bases = entriesOf(repository.text(file) ?? '', 'bases').flatMap(
    (base) => repository.inside(posix.dirname(file), base) ?? [],
  );
  const texts = [...bases, file].map((one) => repository.text(one) ?? '');
  return [...new Set(texts.flatMap((text) => entriesOf(text, 'environments')))];
}

/** The keys or items of a top-level field. A template is no YAML yet, so the indentation decides. */
function entriesOf(text: string, field: string): string[] {
  const blocks = text.split(/^(?=\w|---)/m).filter((block) => block.startsWith(`${field}:`));
  return blocks.flatMap((block) => {
    const value = parseValues(block)?.[field];
    if (Array.isArray(value)) return value.map(String);
    if (value && typeof value === 'object') return Object.keys(value);
    const lines = [...block.matchAll(/^( *- +| +)["']?([\w./-]+)["']?(?::|$| +#)/gm)];
    const outermost = /^( *- +| +)(?=["'\w.]|\{\{[^{}\n]*\}\}:)/m.exec(block)?.[1];
    return lines.flatMap(([, indent, name = '']) => (indent === outermost ? name : []));
  });
}
