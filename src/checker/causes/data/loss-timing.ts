import type { Span } from '../../../model/duration.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

/** A change of role is seen up to a poll after it happened, µs. */
const slackUs = 1_000_000;

/** Whether a write that one of these symptoms is about was acknowledged within one of the spans. */
export function acknowledgedWithin(symptoms: readonly Symptom[], spans: readonly Span[]): boolean {
  return symptoms
    .flatMap((symptom) => ('atUs' in symptom ? (symptom.atUs ?? []) : []))
    .some((atUs) =>
      spans.some(({ fromUs, toUs }) => atUs >= fromUs - slackUs && atUs <= toUs + slackUs),
    );
}

/** Whether a master ended between a counter's higher value and the lower one that followed it. */
export function rolledBackAtMasterEnd(
  symptoms: readonly Symptom[],
  context: CauseContext,
): boolean {
  return symptomsOfKind(symptoms, 'rolled-back').some(({ atUs = Infinity, seenUs }) =>
    context.masterEndsUs.some((endUs) => endUs >= atUs - slackUs && endUs <= seenUs + slackUs),
  );
}

/** Whether the finding shows lost writes, and one was acknowledged before a master ended. */
export function lostBeforeMasterEnded(
  symptoms: readonly Symptom[],
  context: CauseContext,
): boolean {
  // Only the first contradiction in a history points to its cause.
  const decisive = context.check === 'linearizable' ? symptoms.slice(0, 1) : symptoms;
  const lost = symptomsOfKind(decisive, 'lost');
  const spans = context.masterEndsUs.map((toUs) => ({ fromUs: 0, toUs }));
  return acknowledgedWithin(lost, spans) || rolledBackAtMasterEnd(decisive, context);
}
