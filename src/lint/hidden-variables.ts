/** The variables that a server's start uses, and whose values the model does not have. */

import { objectName } from '../kube/manifest-source.ts';
import type { Container } from '../kube/resolved/pod.ts';
import type { Part } from '../kube/resolved/value.ts';
import { valueNamed } from '../kube/resolved/variables.ts';
import { plainWord } from '../model/text/shell-word.ts';
import type { Server } from '../source/server/server.ts';
import { takesExtraFlags } from '../source/server/settings.ts';
import { commandOf } from '../source/server/texts.ts';
import { namesPassword, passwordVariables } from '../source/stand-ins/secret-uses.ts';

/** The variables with which the images' entry points take settings. */
const imageVariables = [
  'REDIS_AOF_ENABLED',
  'REDIS_EXTRA_FLAGS',
  'VALKEY_AOF_ENABLED',
  'VALKEY_EXTRA_FLAGS',
];

/** One line for each container and reason. No rule needs a password's text, so those are left out. */
export function hiddenVariableNotes(server: Server): readonly string[] {
  const { container, containers, beforeStart, workload } = server;
  const starters = [...containers.filter(({ role }) => role === 'init'), container];
  return starters.flatMap((starter) => {
    const script = `${commandOf(starter)}\n${beforeStart.text}`;
    const passwords = passwordVariables(script);
    const parts = usedVariables(starter, script)
      .filter((name) => !passwords.includes(name) && !namesPassword(name))
      .flatMap((name) => valueNamed(starter, name))
      .flatMap((part) => hiddenIn(part) ?? [])
      .filter(({ variable }) => !namesPassword(variable) && plainWord(variable));
    return [...Map.groupBy(parts, ({ why }) => why)].map(([why, same]) => {
      const names = [...new Set(same.map(({ variable }) => variable))].join(', ');
      return `${objectName(workload)}, container ${starter.name}: the rules about settings cannot see ${names}, because ${why}`;
    });
  });
}

function usedVariables(container: Container, script: string): readonly string[] {
  const used = [...script.matchAll(/\$[({]?([A-Za-z_]\w*)/g)].map(([, name = '']) => name);
  // A name that the script sets, or that is no name of a variable, needs no unknown source.
  const mayBeInherited = (name: string): boolean =>
    /^[A-Z][A-Z\d_]*$/.test(name) &&
    !['HOSTNAME', 'HOME', 'PATH'].includes(name) &&
    !new RegExp(`(^|[\\s;])${name}=(?!["']?\\$\\{?${name}\\b)`).test(script);
  return [
    ...new Set(used.filter((name) => container.variables.has(name) || mayBeInherited(name))),
    ...imageVariables.filter((name) => container.variables.has(name)),
    ...(takesExtraFlags(container) ? ['VALKEY_EXTRA_FLAGS'] : []),
  ];
}

function hiddenIn(part: Part): { readonly variable: string; readonly why: string } | null {
  if (part.kind === 'secret')
    return {
      variable: part.variable,
      why: `lint takes no setting from ${objectName(part.origin.object)}`,
    };
  if (part.kind !== 'hidden') return null;
  const why = {
    'missing-object': `the source does not have ${part.object}`,
    'missing-key': `${part.object} lacks the key`,
    encrypted: `${part.object} is encrypted`,
    'too-long': `${part.object} is too long`,
  }[part.reason];
  return { variable: part.variable, why };
}
