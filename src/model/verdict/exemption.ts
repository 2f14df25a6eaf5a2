import type { TypeOf } from '../schema/nodes.ts';
import type { notJudged } from '../schema/not-judged.ts';

/** What a report says of an exemption, over all the faults in which it applied. */
export type NotJudged = TypeOf<typeof notJudged>;

/** What a check declares when it leaves something out. */
export type Exemption = Pick<NotJudged, 'type' | 'subject' | 'reason'>;

/** An exemption with the check and the fault in which it applied. */
export interface CheckExemption extends Exemption, Pick<NotJudged, 'check'> {
  readonly faultId?: string | undefined;
}
