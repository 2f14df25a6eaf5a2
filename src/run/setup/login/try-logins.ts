import { UsageError } from '../../../model/errors.ts';
import type { AskReply } from '../../../pod/observer/observer-protocol.ts';

/** Sends commands to one server on a new connection that has not logged in. */
export type Ask = (argvs: readonly (readonly string[])[]) => Promise<readonly AskReply[]>;

export interface Login {
  /** Null for the default user. */
  readonly user: string | null;
  readonly password: string;
}

/** One command of each sort that a run sends. With XX the SET creates no key. */
export const neededCommands: readonly (readonly string[])[] = [
  ['INFO', 'server'],
  ['ROLE'],
  ['GET', 'rkc:login'],
  ['SET', 'rkc:login', '', 'XX'],
];

export function isDenied(reply: AskReply): boolean {
  return !reply.ok && ['NOAUTH', 'NOPERM'].includes(reply.error.class);
}

function authCommand({ user, password }: Login): readonly string[] {
  return user === null ? ['AUTH', password] : ['AUTH', user, password];
}

/** The first of the passwords that the server accepts for the user; null when it accepts none. */
export async function acceptedLogin(
  ask: Ask,
  user: string | null,
  passwords: readonly string[],
): Promise<Login | null> {
  const replies = await ask(passwords.map((password) => authCommand({ user, password })));
  const password = passwords[replies.findIndex(({ ok }) => ok)];
  return password === undefined ? null : { user, password };
}

/** The first login that may send these commands; null when there is none. */
export async function firstLogin(
  ask: Ask,
  users: readonly (string | null)[],
  passwords: readonly string[],
  commands: readonly (readonly string[])[],
): Promise<Login | null> {
  for (const user of users) {
    const login = await acceptedLogin(ask, user, passwords);
    if (login && !(await ask([authCommand(login), ...commands])).some(isDenied)) return login;
  }
  return null;
}

/**
 * The login that the server accepts and that has the rights for a run. The default user goes first.
 * If none has the rights, the first that is accepted, so that the server's refusal can be shown.
 * @returns null when the server accepts none
 * @throws UsageError when several ACL users would do, because the verdict may depend on which
 */
export async function chooseLogin(
  ask: Ask,
  users: readonly (string | null)[],
  passwords: readonly string[],
): Promise<Login | null> {
  const accepted: Login[] = [];
  const sufficient: Login[] = [];
  for (const user of users) {
    const login = await acceptedLogin(ask, user, passwords);
    if (login === null) continue;
    accepted.push(login);
    if ((await ask([authCommand(login), ...neededCommands])).some(isDenied)) continue;
    if (user === null) return login;
    sufficient.push(login);
  }
  if (sufficient.length > 1) {
    throw new UsageError(
      `the servers accept several users of the set-up (${sufficient.map(({ user }) => user).join(', ')}); choose one with --auth-user NAME`,
    );
  }
  return sufficient[0] ?? accepted[0] ?? null;
}
