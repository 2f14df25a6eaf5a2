import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { yaml } from '../../../../src/model/verdict/fix.ts';
import { appendOnly, samePassword } from '../../../../src/remedy/remedies.ts';
import type { Remedy } from '../../../../src/remedy/remedy.ts';
import * as suggestions from '../../../../src/remedy/suggestions.ts';
import { factsOfServers } from '../../../../src/source/server-facts.ts';
import { forms, ownSetup } from '../../../support/own-setup.ts';
import { pasted } from '../../../support/paste.ts';
import { corrected, correctionFor, lintFix, runFix } from '../../../support/remedied.ts';

/** Goal: a pasted snippet makes the whole change of its patch, and shows no secret. */

const textFor = (objects: readonly KubeObject[], remedy: Remedy) =>
  runFix(objects, { summary: '', remedy, at: [] }).snippet?.text ?? '';

function expectSameAsEdits(objects: readonly KubeObject[], rule: string): string {
  const { snippet } = lintFix(objects, rule) ?? {};
  if (!snippet) throw new Error(`no snippet for ${rule}`);
  expect(pasted(objects, snippet)).toEqual(corrected(objects, correctionFor(objects, rule)));
  return snippet.text;
}

test.each(forms)('has the claim and the setting, with their migration, in a %s', (form) => {
  const objects = ownSetup(form, { conf: ['appendonly no', 'save ""'], isEphemeral: true });
  const text = textFor(objects, appendOnly);
  expect(text).toMatch(/^# needs a migration/);
  expect(factsOfServers({ objects: pasted(objects, yaml(text)), selector: null })).toMatchObject([
    { data: { isPersistent: true }, settings: { appendonly: { value: 'yes' } } },
  ]);
});

test('has the change of the kind of a workload', () => {
  expectSameAsEdits(ownSetup('command', { isDeployment: true }), 'replacement-before-save');
});

test.each([
  [['redis-server', '--requirepass', 'hunter2', '--save', '', '--appendonly', 'no']],
  [['sh', '-c', 'exec redis-server --requirepass hunter2 --save ""']],
  [['sh', '-c', 'exec redis-server --requirepass hunter2 --save "" --appendonly no']],
  [['sh', '-c', 'exec redis-server --save "" --user app on +@all ">hunter2"']],
])('changes %j without its password', (command) => {
  const objects = ownSetup('command', { container: { command } });
  expect(expectSameAsEdits(objects, 'persistence-off')).not.toContain('hunter2');
});

test.each(forms)('has a placeholder and a question for a literal password in a %s', (form) => {
  const text = textFor(ownSetup(form, { conf: ['requirepass hunter2'] }), samePassword);
  expect(text).toMatch(/^# answer this first: Which Secret.*masterauth[\s-]+PASSWORD$/s);
  expect(text).not.toContain('hunter2');
});

test('has every workload with the mistake', () => {
  const objects = ['a', 'b'].flatMap((name) => ownSetup('flags', { name }));
  expect(textFor(objects, appendOnly)).toMatch(/StatefulSet a\n.*StatefulSet b\n/s);
});

test.each(Object.values(suggestions))(
  'the example value of $id comes with a question',
  (remedy) => {
    const objects = ownSetup('command', {
      conf: ['replica-read-only no', 'aof-load-truncated no', 'min-replicas-to-write 2'],
    });
    const servers = factsOfServers({ objects, selector: null });
    const corrections = servers.map((server) =>
      remedy.write({ server, servers, victimWorkloads: [], outageBudgetMs: null }),
    );
    expect(corrections).toMatchObject([{ question: expect.any(String) }]);
    expect(textFor(objects, remedy)).toMatch(/^# answer this first.*\n# in /s);
  },
);

test('a write fence that is not known to be above 1 is not lowered', () => {
  const servers = factsOfServers({ objects: ownSetup('command', {}), selector: null });
  const setup = { servers, victimWorkloads: [], outageBudgetMs: null };
  expect(servers.map((server) => suggestions.lowerFence.write({ ...setup, server }))).toEqual([{}]);
});
