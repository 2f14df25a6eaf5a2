import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkValues } from '../../../src/kube/helm/chart-values.ts';
import { valuesOrProblem } from '../../../src/kube/helm/values-tree.ts';
import { folderWith } from '../cli/searched-repository.ts';

const check = (text: string) =>
  checkValues({ values: [join(folderWith({ 'v.yaml': text }), 'v.yaml')] });

test.each(['a:\n\u00a0\u00a0b: 1\n', 'a:\n  b:\u00a01\n'])(
  'names the no-break space in the values %j',
  async (text) => {
    await expect(check(text)).rejects.toThrow('v.yaml:2:1: this line has a no-break space');
    expect(valuesOrProblem(text)).toContain('line 2: this line has a no-break space');
  },
);

test('a text or a comment in values may hold a no-break space', async () => {
  await expect(check('#\u00a0a\nb: 1\u00a0kg\nc: |\n  \u00a0d\n  ```\n')).resolves.toBeUndefined();
});
