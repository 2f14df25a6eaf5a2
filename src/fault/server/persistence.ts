import { describeError, InfrastructureError } from '../../model/errors.ts';
import type { Durability } from '../../model/event/disk.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { asList, valueAt } from '../../model/json-value.ts';
import { parseInfo } from '../../redis/info.ts';
import type { Injection } from '../fault.ts';

/** The fields of INFO persistence. */
export type Info = ReadonlyMap<string, string>;

export type Asker = Pick<Injection, 'ask'>;

/** Only claims get a disk of their own. An operator's workloads are not known beforehand. */
export function missingClaim({ workloads }: Pick<Injection, 'workloads'>): string | null {
  const hasClaim = workloads.some(({ spec }) => {
    const volumes = valueAt(spec, ['template', 'spec', 'volumes']) ?? valueAt(spec, ['volumes']);
    return (
      asList(valueAt(spec, ['volumeClaimTemplates'])).length > 0 ||
      asList(volumes).some((volume) => valueAt(volume, ['persistentVolumeClaim']))
    );
  });
  return hasClaim || workloads.length === 0
    ? null
    : 'needs a server that saves its data to a claim, and no server has one';
}

export async function persistenceInfo({ ask }: Asker, target: FaultTarget): Promise<Info> {
  const reply = await ask(target, ['INFO', 'persistence']);
  return parseInfo(String(reply)).get('persistence') ?? new Map();
}

/** Whether a snapshot or a rewrite is running or scheduled. */
export function isSaving(info: Info): boolean {
  return ['rdb_bgsave_in_progress', 'aof_rewrite_in_progress', 'aof_rewrite_scheduled'].some(
    (field) => info.get(field) === '1',
  );
}

/** @throws InfrastructureError when the server does not answer INFO */
export async function readDurability(asker: Asker, target: FaultTarget): Promise<Durability> {
  const setting = async (name: string): Promise<string | null> => {
    const reply = await asker.ask(target, ['CONFIG', 'GET', name]).catch(nullIfUnanswered);
    return Array.isArray(reply) && typeof reply[1] === 'string' ? reply[1] : null;
  };
  const [info, appendfsync, save, suspends] = await Promise.all([
    persistenceInfo(asker, target),
    setting('appendfsync'),
    setting('save'),
    setting('no-appendfsync-on-rewrite'),
  ]);
  const appendOnly = info.get('aof_enabled') === '1';
  const syncSuspended = appendOnly && suspends === 'yes' && isSaving(info);
  return { appendOnly, appendfsync, save, syncSuspended };
}

/** @returns why the server did not accept the command; null when it did */
export function refusalOf(
  { ask }: Asker,
  target: FaultTarget,
  ...argv: readonly string[]
): Promise<string | null> {
  return ask(target, argv).then(
    () => null,
    (error: unknown) => nullIfUnanswered(error) ?? describeError(error),
  );
}

/** Whether a refusal says that the command is renamed, or that an ACL forbids it. */
export function isForbidden(refusal: string): boolean {
  return /\bNOPERM\b|unknown command/.test(refusal);
}

/** Turns a refusal or a missing answer into null, and throws any other error. */
export function nullIfUnanswered(error: unknown): null {
  if (error instanceof InfrastructureError) return null;
  throw error;
}
