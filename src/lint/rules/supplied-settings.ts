import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { supplyText } from '../../model/event/settings.ts';
import { noEffectRuleId } from '../../model/setting-rules.ts';
import { isCommonDirective } from '../../redis/directive-names.ts';
import { isInStart, type Supply, suppliesOf } from '../../source/server/supplied.ts';
import type { LintRule } from '../rule.ts';
import type { Subject } from '../subject.ts';

/** Only names of directives are returned, because any other word may be a secret. */
function unreadNames({ kind, settings, isUnread }: Supply, server: Subject) {
  // A note names an unmounted file. Beside a file that is loaded, another may be for another mode.
  const mayBeSpare = kind === 'file' && server.settings.sources.length > 0;
  // Most lines of a script or of another program's file are no directives.
  const common = settings.filter(({ name }) => isCommonDirective(name));
  const isOther = kind === 'file' && common.length * 2 < settings.length;
  const unread = !isUnread || kind === 'unmounted-file' || mayBeSpare || isOther ? [] : common;
  const names = { lost: new Set<string>(), undecided: new Set<string>() };
  for (const one of unread) {
    const setting = server.setting(one.name);
    // A line that is cut off from its command hides the setting by naming it.
    if (setting.state === 'hidden')
      names[setting.origin === one.origin ? 'lost' : 'undecided'].add(one.name);
    else if (setting.state === 'default' || (kind !== 'file' && !isInStart(one, server)))
      names.lost.add(one.name);
  }
  return names;
}

/** A note for each text that the start never reads, and whose settings may arrive in another way. */
export function unjudgedSupplyNotes(server: Subject): readonly string[] {
  if (server.kind !== 'data') return [];
  return suppliesOf(server, server.namespace).flatMap((supply) => {
    const names = [...unreadNames(supply, server).undecided];
    const ignored = [supply.origin.object, server.workload].flatMap(ignoreEntries);
    return names.length === 0 || ignored.some(({ id }) => id === noEffectRuleId)
      ? []
      : `${objectName(server.workload)}: ${names.join(', ')} from ${supplyText(supply)} was not judged: the start never passes it on, but a script or a CONFIG SET in the manifests may set it; CONFIG GET on a running server decides`;
  });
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
      .map((supply) => ({ supply, names: [...unreadNames(supply, server).lost] }))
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
