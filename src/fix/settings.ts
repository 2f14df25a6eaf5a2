/** Compares what the patch sets with what the servers report. */

import { compareSettings } from '../expectations/kept-settings.ts';
import { configBytes, usualSpelling } from '../model/directives.ts';
import { type ServerSettings, secretValues } from '../model/event/settings.ts';
import type { MadeChange } from '../patch/ports.ts';
import { type SettingGoal, variableMark } from '../remedy/goal.ts';
import { plural } from '../report/text/plural.ts';
import { endsProtection } from '../source/safeguards.ts';
import { harm, type Objection, type Review } from '../trials/trial.ts';
import type { ChangedSetting } from './result.ts';

export function settingGoals({ correction }: MadeChange): readonly SettingGoal[] {
  return correction.goals?.filter((goal) => goal.kind === 'setting') ?? [];
}

export interface SettingReading extends ChangedSetting {
  /** The servers reported their settings, but this setting was not among them. */
  readonly isUnlisted?: boolean;
}

export function confirmSetting(goal: SettingGoal, all: readonly ServerSettings[]): SettingReading {
  const {
    name,
    server: { workload, kind },
  } = goal;
  const own = all.filter(
    (one) => one.workload === workload.name && (one.role === 'sentinel') === (kind === 'sentinel'),
  );
  const readings = own.map((server) => {
    const [key, wanted] = reportedAs(goal, server);
    return { ...server, wanted, value: server.settings[key] };
  });
  const wrong = readings.find(
    ({ value, wanted }) => value !== undefined && !agrees(name, wanted, value),
  );
  if (wrong)
    return {
      name,
      state: 'different',
      evidence: `${wrong.pod} reports ${wrong.value || 'no value'}`,
    };
  const silent = readings.filter(({ value }) => value === undefined);
  const [first] = silent.length > 0 ? silent : readings;
  if (!first)
    return { name, state: 'unconfirmed', evidence: `no pod of ${workload.name} was asked` };
  if (silent.length === 0) {
    const more = own.length > 1 ? `, and it holds on ${plural(own.length - 1, 'other pod')}` : '';
    return {
      name,
      state: 'confirmed',
      evidence: `${first.pod} reports ${first.value || 'no value'}${more}`,
    };
  }
  const evidence = `${first.pod} ${first.unread ? `answered ${first.unread.answer}` : 'does not list it'}`;
  return {
    name,
    state: 'unconfirmed',
    evidence,
    isUnlisted: silent.every(({ unread }) => !unread),
  };
}

/** A Sentinel reports most settings for each master, and of `monitor` only the quorum stays as written. */
function reportedAs(
  { name, value }: SettingGoal,
  { settings }: ServerSettings,
): readonly [key: string, wanted: string] {
  const [master, ...rest] = value.split(' ');
  if (name === 'sentinel monitor') return [`sentinel quorum ${master}`, rest.at(-1) ?? ''];
  return `${name} ${master}` in settings ? [`${name} ${master}`, rest.join(' ')] : [name, value];
}

/** Directives whose repeated lines combine into one value. */
const cumulative = ['save', 'client-output-buffer-limit'];

function agrees(name: string, wanted: string, reported: string): boolean {
  if (reported === secretValues.current || reported === secretValues.other)
    return wanted.includes(variableMark);
  const normal = (text: string): string =>
    usualSpelling(name, text)
      .replace(/^(""|'')$/, '')
      .replace(/^replica /, 'slave ')
      .split(' ')
      .map((word) => configBytes(word) ?? word)
      .join(' ');
  // A value that still has its `$` was not expanded.
  const pattern = normal(wanted).split(variableMark).map(RegExp.escape).join('[^$]+');
  return new RegExp(cumulative.includes(name) ? `(^| )${pattern}( |$)` : `^${pattern}$`).test(
    normal(reported),
  );
}

/** The settings that differ with the patch although no change names them. None may end a safeguard. */
export function reviewOtherSettings(
  changes: readonly MadeChange[],
  before: readonly ServerSettings[],
  after: readonly ServerSettings[],
): Review {
  const goals = changes.flatMap(settingGoals);
  const objections: Objection[] = [];
  const notes: string[] = [];
  const { kept } = compareSettings({ base: before, upgraded: before, fresh: after });
  for (const { server, name, value, freshValue } of kept) {
    if (
      goals.some(
        (goal) =>
          goal.server.workload.name === server.workload && reportedAs(goal, server)[0] === name,
      )
    )
      continue;
    const reason = `the patch also changes ${name} of ${server.workload} from "${value}" to "${freshValue}"`;
    if (endsProtection(name, freshValue)) objections.push(harm(reason));
    else notes.push(reason);
  }
  return { objections, notes };
}
