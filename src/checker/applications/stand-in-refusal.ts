import { isLoginRefusal } from '../../expectations/workloads/redis-error.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/**
 * Why a refused login proves nothing; null for any other error, and where every Secret was real.
 * A client with the real password cannot log in to a server with a made-up one, nor the reverse.
 */
export function standInDoubt(
  { events, plan }: Pick<RunIndex, 'events' | 'plan'>,
  error: string,
): string | null {
  if (!plan.setup.onlyRedis || !isLoginRefusal(error)) return null;
  const names = ofKind(events, 'stand-in-secrets')[0]?.names;
  if (names?.length === 0) return null;
  const which = names ? `the stand-in for Secret ${names.join(' or ')}` : 'a stand-in';
  return `${which} may be why the login is refused; add plain Secrets with test values to --manifests`;
}
