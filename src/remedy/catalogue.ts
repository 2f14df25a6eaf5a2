import * as exported from './remedies.ts';
import { isRemedy, type Remedy } from './remedy.ts';

/** Every remedy that a report can name. */
export const remedies: readonly Remedy[] = Object.values<unknown>(exported).filter(isRemedy);
