import { execSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import {
  affectedTests,
  changedFiles,
  readModules,
  slowAfterChange,
} from '../../../scripts/test/selection.ts';
import { root } from '../../support/tool-program.ts';
import { folderOf } from '../kube/manifest-files.ts';

describe('the affected tests', () => {
  const reader = (path: string) => `import { globSync } from 'node:fs';\nglobSync('${path}');`;
  const modules = new Map(
    Object.entries({
      'lib/a.ts': '',
      'lib/b.ts': "export const load = () => import('./a.ts');",
      'spec/a.test.ts': "import {\n  a,\n} from '../lib/a.ts';",
      'spec/b.test.ts': "import { type B, load } from '../lib/b.ts';",
      'spec/types.test.ts': "import type {\n  A,\n} from '../lib/a.ts';",
      'spec/pages.ts': reader('../guide/start.txt'),
      'spec/pages.test.ts': "import './pages.ts';",
      'spec/links.test.ts': reader('**/*.rst'),
      'spec/stored.test.ts': reader('test/fixtures/run'),
    }),
  );
  const names = (paths: readonly string[]) => paths.map((path) => path.split(/[/.]/)[1]);

  test.each([
    ['lib/a.ts', ['a', 'b'], ['a']],
    ['spec/b.test.ts', ['b'], ['b']],
    ['spec/deleted.test.ts', [], []],
    ['guide/other.txt', ['pages'], []],
    ['NEWS.rst', ['links'], []],
    ['test/fixtures/run/events.ndjson', ['stored'], []],
    ['test/unit/helper.ts', [], []],
    ['package-lock.json', ['a', 'b', 'types', 'pages', 'links', 'stored'], []],
  ])('of %s are %j, and directly %j', (changed, all, direct) => {
    const affected = affectedTests(modules, [changed]);
    expect([names(affected.all), names(affected.direct)]).toEqual([all, direct]);
  });

  test('of this repository include those that read or run the changed files', () => {
    const own = readModules(root);
    const affectedBy = (changed: string) => affectedTests(own, [changed]).all;
    expect(affectedBy('src/new.ts')).toContain('test/unit/layers.test.ts');
    expect(affectedBy('src/new.ts')).toContain('test/integration/default-run.test.ts');
    expect(affectedBy('src/new.ts')).not.toContain('test/unit/report/tables/tables.test.ts');
    expect(affectedBy('docs/new.md')).toContain('test/unit/scripts/docs-references.test.ts');
    expect(affectedBy('manifests/cluster.yaml')).toContain('test/unit/kube/shipped.test.ts');
  });
});

describe('the changed files', () => {
  async function repositoryAfter(script: string): Promise<string> {
    const cwd = await folderOf({ '.gitignore': 'ignored\n' });
    const history = `set -e
      save() { echo $1 > $1; git add -A; git -c user.name=t -c user.email=t@example.com commit -m $1; }
      git init -b main; save base; git branch topic; save on-main
      git checkout topic; save first; save second`;
    const env = { PATH: process.env.PATH, HOME: cwd };
    execSync(`${history}; ${script}`, { cwd, env, stdio: 'pipe' });
    return cwd;
  }

  test.each([
    ['touch ignored', null, ['second']],
    ['echo x > base; touch new', null, ['base', 'new']],
    ['git mv base moved', null, ['base', 'moved']],
    ['touch new', 'main', ['first', 'second', 'new']],
  ])('after `%s`, since %s, are %j', async (script, ref, expected) => {
    expect(changedFiles(await repositoryAfter(script), ref)).toEqual(expected);
  });

  test('cannot be told from an unknown ref', async () => {
    const repository = await repositoryAfter('true');
    expect(() => changedFiles(repository, 'nowhere')).toThrow('nowhere');
  });
});

test('`slow` runs an affected file that is over the budget, although it imports no changed file', () => {
  const tests = { all: ['direct', 'over', 'slow'], direct: ['direct'] };
  expect(slowAfterChange(tests, ['over', 'unaffected'])).toEqual(['direct', 'over']);
});
