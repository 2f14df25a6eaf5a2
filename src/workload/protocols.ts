import { hitCounterProtocol, jobProtocol } from './hit-counter.ts';
import { throwIfTooSlow, UserPattern } from './http-counter/page/page-pattern.ts';
import { pageProtocol } from './http-counter/page/page-request.ts';
import type { HttpProtocol, ProtocolSpec } from './http-target.ts';

interface BuiltProtocol {
  readonly protocol: HttpProtocol;
  /** @throws UsageError when its answers must not be judged */
  validate?(): void;
}

/** The part of the catalogue that a generator pod needs: the protocol that `spec` was taken from. */
export function protocolFrom(spec: ProtocolSpec, origin: string): BuiltProtocol {
  switch (spec.kind) {
    case 'hit-counter':
      return { protocol: hitCounterProtocol(spec.headers) };
    case 'jobs':
      return { protocol: jobProtocol(spec.headers) };
    case 'page': {
      const pattern = new (spec.isUserPattern ? UserPattern : RegExp)(spec.pattern);
      return {
        protocol: pageProtocol({ ...spec, origin, pattern }, spec.namesServer),
        validate: () => throwIfTooSlow(pattern),
      };
    }
  }
}
