/** Makes the run's choice of a login on the ACL in the files, before any server runs. */

import type { Plan } from '../../../model/plan.ts';
import { sha256 } from '../../../platform/sha256.ts';
import type { AskReply } from '../../../pod/observer/observer-protocol.ts';
import { serversIn } from '../../../source/parts/redis-service.ts';
import { declaredAcl } from '../../../source/parts/server-access.ts';
import type { Setup } from '../../../source/setup.ts';
import { loginCandidates } from './added-login.ts';
import { type Ask, chooseLogin } from './try-logins.ts';

/** Rules that surely leave a user the `neededCommands`. Only a server can judge the others. */
const harmlessRule =
  /^(?:on|nopass|allkeys|allcommands|(?:all|reset)channels|[>#&~+].*|-(?!(?:info|role|get|set)\b)\w.*)$/i;

/**
 * Asks only where the default user is off, since the run would otherwise try that one first.
 * @throws UsageError when several users would surely do on every server
 */
export async function refuseSeveralUsers(plan: Plan, setup: Setup): Promise<void> {
  if (!setup.login?.open.user || plan.setup.steps) return;
  const acls = serversIn(setup.objects).map((one) => declaredAcl(setup.objects, one));
  const isOff = (rules: readonly string[] = []) => rules.includes('off') && !rules.includes('on');
  if (acls.length === 0 || !acls.every((acl) => isOff(acl.get('default')))) return;
  const ask: Ask = async (argvs) =>
    argvs.map(([command, user = '', password = '']): AskReply => {
      if (command !== 'AUTH' || acls.every((acl) => admits(acl.get(user) ?? [], password)))
        return { ok: true, reply: 'OK' };
      return { ok: false, error: { class: 'WRONGPASS', message: '', outcome: 'rejected' } };
    });
  const { users, passwords } = loginCandidates(setup.objects);
  const given = setup.password === null ? passwords.map(({ value }) => value) : [setup.password];
  await chooseLogin(ask, users, given);
}

/** Whether these rules surely accept the password, and then allow what a run does. */
function admits(rules: readonly string[], password: string): boolean {
  const has = (...words: string[]) => words.some((word) => rules.includes(word));
  return (
    has('on') &&
    has('nopass', `>${password}`, `#${sha256(password)}`) &&
    has('+@all', 'allcommands') &&
    has('~*', 'allkeys') &&
    rules.every((rule) => harmlessRule.test(rule))
  );
}
