/** Values that may put a directive in force, also where a script hides the configuration. */
import { asList, isMap } from '../../../model/json-value.ts';
import type { SettingGoal } from '../../../remedy/goal.ts';
import { type ChartNames, type Guess, type Known, plain, typedLike } from './names.ts';

/** Other names that charts use for a directive. */
const synonyms: Readonly<Record<string, string>> = {
  appendonly: 'aof(persistence)?',
  monitor: 'quorum',
  downaftermilliseconds: 'downafter(ms)?',
  clusternodetimeout: 'nodetimeout(ms)?',
};

const configuration = /(conf(ig(uration|map|file|s)?)?|settings)(\.?(content|extra|overrides?))?$/;
const noDirectives = /existing|external|dns|secret|tls|acl|affinity/;

/**
 * The directive's own value, then texts that have it, `byEdits`, other configuration, and flags.
 * Texts and lists replace the chart's defaults, so each guess extends what its value holds now.
 */
export function settingGuesses(
  names: ChartNames,
  goal: SettingGoal,
  byEdits: readonly Guess[],
): readonly Guess[] {
  if (goal.variable) return byEdits;
  const isSentinel = goal.server.kind === 'sentinel';
  const ownKind = names.all.filter(({ name }) => name.includes('sentinel') === isSentinel);
  const directive = goal.name.replace(/^sentinel /, '');
  const word = goal.name === directive ? goal.value : (goal.value.split(' ').at(-1) ?? '');
  const spellings = [plain(directive), synonyms[plain(directive)] ?? []].flat().join('|');
  const ownName = new RegExp(
    `(^|\\.)(use|enable|redis|valkey|sentinel)?(${spellings})(\\.?enabled)?$`,
  );
  const dedicated = (isSentinel ? names.all : ownKind).filter(
    ({ name, value }) => ownName.test(name) && (value === null || typeof value !== 'object'),
  );
  // A start script writes a dedicated value over the files, where a new line would do nothing.
  const isOverwritten = dedicated.some(({ value }) => value || value === false);
  const configs = ownKind.filter(
    ({ name }) => !isOverwritten && configuration.test(name) && !noDirectives.test(name),
  );
  const flags = ownKind.filter(
    ({ key, value }) => /(flags|args)$/.test(key) && (key !== 'args' || asList(value).length > 0),
  );
  const lineStart = startOf(goal);
  const holding = ownKind.filter(({ value }) =>
    [value].flat().some((text) => typeof text === 'string' && lineStart.test(text)),
  );
  const withLine = ({ path, value }: Known): Guess => {
    const lines = Array.isArray(value) ? value : String(value ?? '').split('\n');
    const at = lines.findLastIndex((line) => lineStart.test(line));
    const line = `${lineStart.exec(lines[at] ?? '')?.[1] ?? ''}${goal.name} ${goal.value}`;
    const now =
      at < 0 ? lines.toSpliced(lines.findLastIndex(Boolean) + 1, 0, line) : lines.with(at, line);
    return [{ path, value: Array.isArray(value) ? now : now.join('\n') }];
  };
  const isText = ({ key, value }: Known) =>
    (value ?? '') === '' ||
    (Array.isArray(value) && !key.endsWith('s')) ||
    (typeof value === 'string' && /\s/.test(value));
  // A map with keys in camel case has the chart's own options.
  const isDirectiveMap = ({ value }: Known) =>
    isMap(value) && !Object.keys(value).some((key) => /[A-Z]/.test(key));
  return [
    ...dedicated.map(({ path, value }) => [{ path, value: typedLike(value, word) }]),
    // A template may print a bare `no` as it is, which YAML has made a boolean.
    ...dedicated
      .filter(({ value }) => typeof value === 'boolean')
      .map(({ path }) => [{ path, value: word }]),
    ...holding.map(withLine),
    ...configs
      .filter(isDirectiveMap)
      .map(({ path }) => [{ path: [...path, directive], value: word }]),
    ...byEdits,
    ...configs
      .filter(isText)
      .toSorted((a, b) => reach(b) - reach(a))
      .map(withLine),
    ...flags.flatMap((one) => withFlag(one, goal)),
  ];
}

/** A text that is in use or meant for additions is likelier to be read than to replace a file. */
function reach({ key, value }: Known): number {
  return Number(/extra|additional|common/.test(key)) + Number(Boolean(value));
}

/** Matches the line or flag of the directive. The first word of some says which user or master is meant. */
function startOf({ name, value }: SettingGoal): RegExp {
  const isKeyed = value.includes(' ') && /^(user$|sentinel )/.test(name);
  const start = (isKeyed ? `${name} ${value.split(' ')[0]}` : name).replaceAll(/[^\w -]/g, '\\$&');
  return new RegExp(
    `^([ \\t]*(?:--(?!.* --))?)${start.replace('replica', '(?:replica|slave)')}[ \\t]`,
    'im',
  );
}

function withFlag({ path, value }: Known, goal: SettingGoal): readonly Guess[] {
  const flag = `--${goal.name} ${goal.value}`;
  if (isMap(value)) return [];
  if (typeof value === 'string') return [[{ path, value: `${value.trim()} ${flag}`.trim() }]];
  return [flag.split(' '), [flag]].map((words) => [{ path, value: [...asList(value), ...words] }]);
}
