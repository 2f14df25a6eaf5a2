import { expect, it } from 'vitest';
import { parseYaml } from '../../../src/model/yaml/document.ts';

it.each(['core', 'kubernetes'] as const)(
  '%s reports the limit on values at the first value too many, without blaming aliases',
  (dialect) => {
    expect(() => parseYaml(`a:\n${'-\n'.repeat(1_000_000)}`, 'f.yaml', dialect)).toThrow(
      /^f\.yaml:999999:[12]: more than the limit of 1000000 keys and values; split the file$/,
    );
  },
);

it('a plan has a limit on its tokens', () => {
  expect(() => parseYaml('\n'.repeat(4_000_001), 'f.yaml', 'core')).toThrow(
    'limit of 4000000 YAML tokens',
  );
});
