import { expect, it } from 'vitest';
import { parseYaml } from '../../../src/model/yaml/document.ts';

it('the limit on values is reported at the first value too many, without blaming aliases', () => {
  expect(() => parseYaml(`a:\n${'-\n'.repeat(1_000_000)}`, 'f.yaml', 'core')).toThrow(
    /^f\.yaml:999999:1: more than the limit of 1000000 keys and values; split the file$/,
  );
});
