import { join } from 'node:path';
import {
  API,
  type Checker,
  SignatureKind,
  SymbolFlags,
  type Type,
  type Symbol as TypeSymbol,
} from 'typescript/sync';

/**
 * The declarations of a module as one file without imports, and the names of its values. The
 * compiler's own output would need zod and much of the source, since the report's types are inferred
 * from schemas; so each type is written out as the checker sees it.
 * @throws Error for a kind of type that it cannot write
 */
export function apiDeclarations(root: string, source: string): { text: string; values: string[] } {
  const compiler = new API({ cwd: root });
  try {
    const config = join(root, 'tsconfig.json');
    const project = compiler
      .createSnapshot({ openProjects: [config] })
      .getConfiguredProject(config);
    const file = project?.program.getSourceFile(join(root, source));
    const { checker } = known(project);
    const exported = checker
      .getExportsOfModule(known(checker.getSymbolAtLocation(known(file))))
      .map((one) => (one.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const declare = declarer(checker, exported);
    return {
      text: `// Generated from ${source}.\n\n${exported.map(declare).join('\n\n')}\n`,
      values: exported.filter(({ flags }) => flags & SymbolFlags.Value).map(({ name }) => name),
    };
  } finally {
    compiler.close();
  }
}

const globalTypes = ['AbortSignal', 'Error', 'ErrorOptions', 'Promise'];

function declarer(checker: Checker, exported: readonly TypeSymbol[]) {
  const names = new Map(
    exported
      .filter(({ flags }) => flags & SymbolFlags.Type)
      .map((symbol) => [checker.getDeclaredTypeOfSymbol(symbol).id, symbol.name]),
  );
  const typeOf = (symbol: TypeSymbol) => known(checker.getTypeOfSymbol(symbol));
  const indented = (text: string) => text.replaceAll(/^/gm, '  ');
  const block = (lines: readonly string[]) => `{\n${indented(lines.join('\n'))}\n}`;
  const doc = (symbol: TypeSymbol) => {
    const text = checker.getDocumentationCommentOfSymbol(symbol).replaceAll(/\s+/g, ' ').trim();
    return text === '' ? '' : `/** ${text} */\n`;
  };
  const property = (symbol: TypeSymbol) => {
    const name = /^[A-Za-z_]\w*$/.test(symbol.name) ? symbol.name : JSON.stringify(symbol.name);
    const mark = symbol.flags & SymbolFlags.Optional ? '?' : '';
    return `${doc(symbol)}readonly ${name}${mark}: ${write(typeOf(symbol))};`;
  };
  const signature = (type: Type, kind: SignatureKind) => {
    const [first] = checker.getSignaturesOfType(type, kind);
    if (first === undefined) return null;
    const parameters = first.getParameters().map((parameter) => {
      const node = parameter.valueDeclaration?.resolve() ?? {};
      const { initializer, questionToken } = node as Record<string, unknown>;
      const mark = initializer || questionToken ? '?' : '';
      return `${parameter.name}${mark}: ${write(typeOf(parameter))}`;
    });
    const result = write(known(checker.getReturnTypeOfSignature(first)));
    return { parameters: `(${parameters.join(', ')})`, result };
  };
  const write = (type: Type): string => names.get(type.id) ?? writeOut(type);

  function writeOut(type: Type): string {
    if (type.isUnionType()) return union(known(type.getTypes()));
    const isObject = (one: Type) => one.isObjectType();
    if (type.isIntersectionType() && !known(type.getTypes()).every(isObject)) {
      return known(type.getTypes()).map(write).join(' & ');
    }
    if (!type.isObjectType() && !type.isIntersectionType()) return checker.typeToString(type);
    const parts = type.isTypeReference() ? checker.getTypeArguments(type) : [];
    if (checker.isArrayType(type)) return `ReadonlyArray<${write(known(parts[0]))}>`;
    if (checker.isTupleType(type)) return `readonly [${parts.map(write).join(', ')}]`;
    const name = type.getSymbol()?.name ?? '';
    if (name === 'Promise') return `Promise<${write(known(parts[0]))}>`;
    if (globalTypes.includes(name)) return name;
    const call = signature(type, SignatureKind.Call);
    if (call) return `(${call.parameters} => ${call.result})`;
    const indexes = checker
      .getIndexInfosOfType(type)
      .map(({ keyType, valueType }) => `readonly [key: ${write(keyType)}]: ${write(valueType)};`);
    return block([...indexes, ...checker.getPropertiesOfType(type).map(property)]);
  }

  /** Sorted, so that the text does not depend on the order in which the checker met the types. */
  function union(members: readonly Type[]): string {
    const texts = members.map(write);
    const isBoolean = texts.includes('true') && texts.includes('false');
    const merged = texts.map((text) =>
      isBoolean && /^(true|false)$/.test(text) ? 'boolean' : text,
    );
    return [...new Set(merged)].sort().join(' | ');
  }

  function declaration(symbol: TypeSymbol): string {
    if (symbol.flags & SymbolFlags.Function) {
      const { parameters, result } = known(signature(typeOf(symbol), SignatureKind.Call));
      return `declare function ${symbol.name}${parameters}: ${result};`;
    }
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    if (symbol.flags & SymbolFlags.Class) {
      const base = known(type.getBaseTypes()?.[0]);
      const inherited = checker.getPropertiesOfType(base).map(({ name }) => name);
      const own = checker.getPropertiesOfType(type).filter(({ name }) => !inherited.includes(name));
      const { parameters } = known(signature(typeOf(symbol), SignatureKind.Construct));
      const body = block([`constructor${parameters};`, ...own.map(property)]);
      return `declare class ${symbol.name} extends ${write(base)} ${body}`;
    }
    if (symbol.flags & SymbolFlags.Type) return `type ${symbol.name} = ${writeOut(type)};`;
    throw new Error(`cannot declare ${symbol.name}: only functions, classes and types are written`);
  }

  return (symbol: TypeSymbol) => `${doc(symbol)}export ${declaration(symbol)}`;
}

function known<Value>(value: Value | null | undefined): Value {
  if (value === undefined || value === null)
    throw new Error('the compiler left out part of a type');
  return value;
}
