import { spawnSync } from 'node:child_process';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { kustomizeGuards } from '../../../../src/source/render/kustomize-guards.ts';
import { folderOf } from '../../kube/manifest-files.ts';

/** The guards in front of a program that is this script. */
async function guarding(program: string, script: string, root: string) {
  const folder = await folderOf({});
  await writeFile(join(folder, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return kustomizeGuards({ PATH: `${folder}:${process.env.PATH}` }, null, [root]);
}

const text = fc.string({
  unit: fc.oneof(fc.constantFrom(...':=-*?[ \n\\"$', ':-'), fc.string({ maxLength: 1 })),
});
const operand = text.filter((word) => !word.startsWith('-'));
const option = fc
  .tuple(fc.constantFrom('--post-renderer', '--upload-pack=', '--repo:', '--init ', '-x'), text)
  .map((parts) => parts.join(''));

test.for([
  ['helm', 'template', ['--namespace', '--repo', '--api-versions', '--include-crds']],
  ['git', 'fetch', ['--depth=1']],
] as const)(
  '%s gets any operands as they are, and no unknown option',
  async ([program, command, known]) => {
    const chart = await folderOf({});
    await using guards = await guarding(program, String.raw`printf '%s\0' "$@"`, chart);
    const run = (words: string[]) =>
      spawnSync(program, [command, ...words], { env: guards.env, encoding: 'utf8' });
    const harmless = fc
      .array(fc.oneof(fc.tuple(operand), fc.tuple(fc.constantFrom<string>(...known), operand)))
      .map((groups) => [...groups.flat(), chart]);
    await fc.assert(
      fc.property(harmless, option, fc.nat(), (words, unknown, at) => {
        expect(run(words).stdout.split('\0')).toEqual([command, ...words, '']);
        expect(run(words.toSpliced(at % (words.length + 1), 0, unknown))).toMatchObject({
          status: 1,
          stdout: '',
          stderr: expect.stringContaining('may not pass'),
        });
      }),
      { seed: 1, numRuns: 60 },
    );
  },
);

test('a chart from a registry is in the checkout only until the build ends', async () => {
  const checkout = await folderOf({});
  const home = join(checkout, 'charts', 'cache-1.0.0');
  {
    await using guards = await guarding(
      'helm',
      'for last do :; done; mkdir -p "$last/cache/templates"',
      checkout,
    );
    const args = ['pull', '--untar', '--untardir', home, 'oci://localhost:5000/cache:1.0.0'];
    spawnSync('helm', args, { env: guards.env });
    expect(await readdir(home)).toEqual(['cache']);
  }
  expect(await readdir(checkout)).toEqual([]);
});
