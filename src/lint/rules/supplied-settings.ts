import { supplyText } from '../../model/event/settings.ts';
import { noEffectRuleId } from '../../model/setting-rules.ts';
import { isCommonDirective } from '../../source/server/directive-names.ts';
import { isInStart, type Supply, suppliesOf } from '../../source/server/supplied.ts';
import type { LintRule } from '../rule.ts';
import type { Subject } from '../subject.ts';

/** Only names of directives are returned, because any other word may be a secret. */
function lostNames({ kind, settings, isUnread }: Supply, server: Subject): readonly string[] {
  // A note names an unmounted file. Beside a file that is loaded, another may be for another mode.
  const mayBeSpare = kind === 'file' && server.settings.sources.length > 0;
  if (!isUnread || kind === 'unmounted-file' || mayBeSpare) return [];
  // Most lines of a script or of another program's file are no directives.
  const common = settings.filter(({ name }) => isCommonDirective(name));
  if (kind === 'file' && common.length * 2 < settings.length) return [];
  const lost = common.filter((one) => {
    const setting = server.setting(one.name);
    // A line that is cut off from its command hides the setting by naming it.
    if (setting.state === 'hidden') return setting.origin === one.origin;
    return setting.state === 'default' || (kind !== 'file' && !isInStart(one, server));
  });
  return [...new Set(lost.map(({ name }) => name))];
}

export const noEffectRule: LintRule = {
  id: noEffectRuleId,
  severity: 'warning',
  description: 'a variable, an argument or a mounted file has settings that the start never reads',
  fix: { summary: 'Pass these settings to the server in its start command, or remove them' },
  confirm: '--fault noop',
  of: 'data',
  check(server) {
    const lost = suppliesOf(server, server.namespace)
      .map((supply) => ({ supply, names: lostNames(supply, server) }))
      .filter(({ names }) => names.length > 0);
    const clauses = lost.map(
      ({ supply, names }) => `${names.join(', ')} from ${supplyText(supply)}`,
    );
    if (!lost[0]) return null;
    return {
      origin: lost[0].supply.origin,
      message: `the start never passes on ${clauses.join(', nor ')}, so the server runs without these settings`,
    };
  },
};
