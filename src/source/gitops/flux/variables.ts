import { mapTexts } from '../../../kube/helm/values-tree.ts';
import type { Position } from '../../../model/errors.ts';
import { asList, asMap, type JsonMap } from '../../../model/json-value.ts';
import { fileAndLine } from '../declared-release.ts';
import type { Reading } from '../reading.ts';
import { type Declaration, nameOf } from '../repository.ts';
import { routesOf, withBuiltApplier } from './deployed.ts';
import { namespaceOn, type Route } from './layout.ts';
import { findData } from './references.ts';
import { retyped, substitute } from './substitute.ts';

const switchKey = 'kustomize.toolkit.fluxcd.io/substitute';
/** How many Flux Kustomizations above one are searched for the values of its own variables. */
const maxDepth = 4;

/** What one Flux Kustomization substitutes. */
interface Variables {
  readonly applier: Declaration | null;
  readonly values: ReadonlyMap<string, Variable>;
  /** Why there may be more; null when these are all. */
  readonly incomplete: string | null;
  /** Whether Flux substitutes also without any variable. */
  readonly isAlways?: boolean;
}

type Variable = { readonly text: string; readonly isSecret: boolean } | { readonly hidden: string };

/** Replaces the variables of the objects that take one set of routes into the cluster. */
export class Substitution {
  readonly #reading: Reading;
  readonly #routes: readonly Route[];
  readonly #depth: number;
  #variables: readonly Variables[] | undefined;

  constructor(reading: Reading, routes: readonly Route[], depth = 0) {
    this.#reading = reading;
    this.#routes = routes;
    this.#depth = depth;
  }

  static of(reading: Reading, { file }: Declaration, depth = 0): Substitution {
    return new Substitution(reading, routesOf(reading, file), depth);
  }

  /** The object as the cluster gets it. */
  object({ value, at }: Declaration): JsonMap {
    const plain = this.#reading.withoutEncrypted(value, at);
    if (isSwitchedOff(value)) return plain;
    return asMap(
      mapTexts(plain, (text, path, isKey) => {
        if (!text.includes('$')) return text;
        const after = this.text(text, () => at(path));
        const typed = isKey ? after : retyped(text, after);
        if (typed !== undefined) return typed;
        return this.#reading.unknown(at(path), 'it is not valid YAML after the substitution');
      }),
    );
  }

  text(text: string, at: () => Position): string {
    if (!text.includes('$')) return text;
    const appliers = new Map(this.#routes.map((route) => [route.applier, route]));
    this.#variables ??= [...appliers.values()].map((route) => this.#variablesOn(route));
    const all = this.#variables;
    // Without any variable Flux leaves the text alone, defaults included.
    const isOff = ({ values, incomplete, isAlways }: Variables) =>
      !isAlways && values.size === 0 && incomplete === null;
    if (all.every(isOff)) {
      if (text.includes('${')) {
        this.#reading.remark(
          at(),
          'its Flux Kustomization has no variables, so the text stays as written',
        );
      }
      return text;
    }
    return substitute(
      text,
      (name, hasDefault) => this.#lookUp(all, name, hasDefault, at()),
      (name) => this.#reading.unknown(at(), `the expression with ${name} is not supported`),
    );
  }

  #lookUp(all: readonly Variables[], name: string, hasDefault: boolean, at: Position) {
    const reading = this.#reading;
    const shown = `\${${name}}`;
    const [found, ...others] = all.map(({ values }) => values.get(name));
    const variableText = (one: Variable | undefined) => one && ('text' in one ? one.text : null);
    if (others.some((other) => variableText(other) !== variableText(found))) {
      const places = all.flatMap(({ applier }) => (applier ? fileAndLine(applier.at([])) : []));
      return reading.unknown(at, `${shown} differs between ${places.join(' and ')}`);
    }
    if (found && 'hidden' in found) return reading.unknown(at, `${shown} ${found.hidden}`, name);
    if (found) {
      if (found.isSecret) reading.secret(name, found.text);
      return found.text;
    }
    const incomplete = all.find((one) => one.incomplete !== null)?.incomplete;
    if (!hasDefault) {
      const why =
        incomplete ?? 'Flux refuses that since kustomize-controller 1.9 (before, it was empty)';
      return reading.unknown(at, `${shown} is not set, and ${why}`, name);
    }
    if (incomplete) reading.differs(at, `${shown} has its default, because ${incomplete}`, []);
    return null;
  }

  #variablesOn({ applier }: Route): Variables {
    const reading = this.#reading;
    const values = new Map<string, Variable>();
    if (applier === null || this.#depth > maxDepth) {
      return {
        applier,
        values,
        incomplete: 'no Flux Kustomization of the repository applies this file',
      };
    }
    const routes = routesOf(reading, applier.file);
    const above = routes.filter((route) => route.applier !== applier);
    const [route = { overlays: [], applier: null }] = [...above, ...routes];
    const built = withBuiltApplier(reading, { overlays: [], applier }).applier;
    const postBuild = asMap(asMap(built?.value.spec).postBuild);
    let incomplete: string | null = null;
    reading.reads(applier.file);
    const own = { ...applier, value: { metadata: applier.value.metadata, spec: { postBuild } } };
    const outer = new Substitution(
      reading,
      above.length > 0 ? above : [{ ...route, applier: null }],
      this.#depth + 1,
    );
    const substituted = outer.object(own);
    const { substituteFrom, substitute: inline } = asMap(asMap(substituted.spec).postBuild);
    const namespace = namespaceOn(route, asMap(substituted.metadata).namespace);
    for (const item of asList(substituteFrom).map(asMap)) {
      const reference = { kind: String(item.kind), name: String(item.name), namespace };
      const data = findData(reading, { ...reference, file: applier.file, routes });
      if ('why' in data) {
        incomplete ??= `${data.why} (Kustomization ${nameOf(applier)} takes variables from it)`;
        continue;
      }
      incomplete ??= data.incomplete;
      const isSecret = item.kind === 'Secret';
      for (const [name, { text, hidden = '' }] of data.entries) {
        values.set(
          name,
          text === null ? { hidden } : { text: text.replaceAll('\n', ''), isSecret },
        );
      }
    }
    for (const [name, value] of Object.entries(asMap(inline))) {
      values.set(name, { text: String(value ?? '').replaceAll('\n', ''), isSecret: false });
    }
    return { applier, values, incomplete, isAlways: postBuild.substituteStrategy === 'Always' };
  }
}

export function isSwitchedOff(object: JsonMap): boolean {
  const own = [object.metadata, object.options].map(asMap);
  return own.some(({ labels, annotations }) =>
    [labels, annotations].some((map) => asMap(map)[switchKey] === 'disabled'),
  );
}
