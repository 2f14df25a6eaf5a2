import { InfrastructureError } from '../../model/errors.ts';

/** An undo failed and no retry can succeed, so it is reported once and leaves the journal. */
export class FinalUndoError extends InfrastructureError {}
