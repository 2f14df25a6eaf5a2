/** How a server asks for a password. */
import { isEncrypted } from '../../kube/resolved/objects.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import type { LoginKind } from '../../model/server-facts.ts';
import { type Setting, type Settings, wordsOf } from './settings.ts';
import { revealedValueOf } from './texts.ts';
import { fileAt } from './trace.ts';

export interface Login {
  readonly by: LoginKind;
  /** The default user's ACL rules, where a line surely gives them. They may hold a password. */
  readonly rules?: readonly (string | null)[];
  /** The container's variable whose value is a password in `rules`. */
  readonly variable?: string | undefined;
}

interface Configured {
  readonly container: Container;
  readonly settings: Settings;
  setting(name: string): Setting;
}

/** An ACL file, and a line for the default user, each undo `requirepass` (acl.c). */
export function loginOf({ container, settings, setting }: Configured): Login {
  const aclfile = setting('aclfile');
  if (aclfile.state === 'hidden') return { by: 'unknown' };
  if (aclfile.state === 'set' && aclfile.words[0] !== '') {
    const file = fileAt(container, aclfile.words[0] ?? '');
    const text = file && !isEncrypted(file.origin.object) ? file.text : '';
    const lines = text.split('\n').map(wordsOf);
    const users = lines.filter(([keyword]) => keyword === 'user');
    const rules = users.find(([, name]) => name === 'default')?.slice(2);
    // A file without users is filled in later.
    return rules
      ? byRules('aclfile', rules, container)
      : { by: users.length > 0 ? 'none' : 'unknown' };
  }
  const [password, users] = [setting('requirepass'), setting('user')];
  const isRequired = password.state === 'set' && password.words[0] !== '';
  const rules = settings.directives
    .findLast(({ name, words }) => name === 'user' && words[0] === 'default')
    ?.words.slice(1);
  const login = rules && byRules('user', rules, container);
  if (login && users.state === 'set' && login.by !== 'unknown') return login;
  const known = rules && users.state === 'set' && { rules };
  if (isRequired && login?.by !== 'none') return { by: 'requirepass', ...known };
  const isHidden = login || password.state === 'hidden' || users.state === 'hidden';
  return { by: isHidden ? 'unknown' : 'none', ...known };
}

/** Rules count from left to right, and the user starts switched off. */
function byRules(by: LoginKind, rules: readonly (string | null)[], container: Container): Login {
  const last = (pattern: RegExp) => rules.findLast((rule) => pattern.test(rule ?? '')) ?? '';
  const [state, password] = [last(/^(on|off|reset)$/i), last(/^([>#]|(nopass|resetpass)$)/i)];
  if (/^on nopass$/i.test(`${state} ${password}`)) return { by: 'none', rules };
  const names = [...container.variables.keys()];
  const variable = names.find((name) => rules.includes(`>${revealedValueOf(container, name)}`));
  // Where no rule closes the door, a computed word or a placeholder may open it.
  return { by: /^off$/i.test(state) || /^[>#]/.test(password) ? by : 'unknown', rules, variable };
}
