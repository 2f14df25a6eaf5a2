/** Prints what goals change in the rendered objects. */
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Snippet } from '../../model/verdict/fix.ts';
import { exceptOwnWords } from '../../redact/own-words.ts';
import type { Redact } from '../../redact/redact.ts';
import { yamlLines } from '../../remedy/fields.ts';
import { type Goal, variableMark } from '../../remedy/goal.ts';
import { scriptedStart } from '../../remedy/script-forms.ts';
import { showsSecret } from '../diff.ts';
import { applyEdits } from '../edits.ts';
import { readGoal } from '../goals/read-goal.ts';
import { relatedObjects } from './related-objects.ts';
import { objectSections, type Section } from './sections.ts';

/** The whole change, with a section for each place; null if a part is unknown or shows a secret. */
export function goalsSnippet(
  goals: readonly Goal[],
  given: readonly KubeObject[],
  redact: Redact,
): Snippet | null {
  const objects = relatedObjects(goals, given);
  let edited = objects;
  const unplaced: (Section | null)[] = [];
  for (const goal of goals) {
    const { state, edits } = readGoal(goal, edited);
    if (state !== 'unmet') continue;
    if (edits) edited = applyEdits(edited, edits);
    else unplaced.push(unplacedSection(goal));
  }
  const isSecret = (text: string): boolean => hasSecret(text, redact);
  const all = edited
    .flatMap((now, index): readonly (Section | null)[] => {
      const old = objects[index];
      return old
        ? objectSections(old, now, isSecret)
        : [{ language: 'yaml', where: 'a new object', lines: yamlLines(now) }];
    })
    .concat(unplaced);
  const sections = all.flatMap((one) => (one && !isSecret(one.lines.join('\n')) ? one : []));
  if (!sections[0] || sections.length < all.length) return null;
  const texts = new Set(sections.map(({ where, lines }) => [`# ${where}`, ...lines].join('\n')));
  return { language: sections[0].language, text: [...texts].join('\n\n') };
}

/** Servers mostly get the same lines, and each test parses them. */
const tested = new WeakMap<Redact, Map<string, boolean>>();

function hasSecret(text: string, redact: Redact): boolean {
  const known = tested.get(redact) ?? new Map<string, boolean>();
  // The redaction takes our placeholder, and a variable in an ACL rule, for passwords.
  const plain = text.replaceAll(/(?<=[\s>])PASSWORD\b|">\$\w+"/g, '$(PASSWORD)');
  const shows = known.get(text) ?? showsSecret(plain, exceptOwnWords(redact));
  tested.set(redact, known.set(text, shows));
  return shows;
}

/** The owner knows where a hidden configuration or start is, so the goal itself is of use. */
function unplacedSection(goal: Goal): Section | null {
  if (goal.kind !== 'setting' && goal.kind !== 'script') return null;
  const { kind, container, workload, configPath } = goal.server;
  const whose = `the container ${container} of ${workload.kind} ${workload.name}`;
  if (goal.kind === 'setting') {
    const { name, value, variable } = goal;
    const from = variable?.fieldPath ? `, with ${variable.name} from ${variable.fieldPath}` : '';
    return {
      language: kind === 'data' ? 'redis.conf' : 'sentinel.conf',
      where: `in the settings of ${whose}${variable ? `, where a shell expands the variable${from}` : ''}`,
      lines: [`${name} ${value.replace(variableMark, `$${variable?.name}`)}`],
    };
  }
  const start = scriptedStart('exec COMMAND', goal, null, goal.server.needsSaveFlags ?? false);
  const moved = goal.configPath ? `, with ${goal.configPath} for ${configPath}` : '';
  const where = `in ${whose}, in place of the COMMAND that starts the server${moved}`;
  return start && { language: 'shell', where, lines: [...start.lines, start.command] };
}
