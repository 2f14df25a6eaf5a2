import type { EventBody } from '../../model/event.ts';

/**
 * Renumbers the observer's views. An observer that restarted counts from 1 again, but the run's
 * numbers go on, so that a gap always means a lost view.
 */
export function startTurns() {
  const last = new Map<string, number>();
  let base = new Map<string, number>();
  const turnOf = (uid: string, turn: number) => (base.get(uid) ?? 0) + turn;
  return {
    reset() {
      base = new Map(last);
    },
    ofRun(body: EventBody): EventBody {
      if (body.kind === 'view' && body.turn !== undefined) {
        const turn = turnOf(body.view.uid, body.turn);
        last.set(body.view.uid, turn);
        return { ...body, turn };
      }
      if (body.kind !== 'looks') return body;
      return {
        ...body,
        looks: body.looks.map((look) => ({ ...look, turn: turnOf(look.uid, look.turn) })),
      };
    },
  };
}
