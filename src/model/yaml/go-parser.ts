/**
 * Reads the structure of a text as kubectl and Helm do. Their parser accepts much that YAML 1.2
 * forbids, and templates rely on that, so the yaml library cannot take its place.
 */

import { Alias, Pair, type ParsedNode, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { inputLimits } from '../input-limits.ts';
import { Scanner } from './go-scanner.ts';
import { scalarValue } from './go-values.ts';
import { tooManyValues } from './size.ts';
import { notUnicode, pastingMistake, type Refuse, tooDeep } from './tokens.ts';

interface Properties {
  readonly anchor?: string;
  readonly tag?: string;
}

type Entry = Pair<ParsedNode, ParsedNode>;

const anchorOrAlias = /.(?:[\w-]+(?=[?:])|[^ \t\n,[\]{}]*)/y;
const tag = /[^ \t\n]+/y;
const version = /%YAML [^\n]*/y;
const reserved = ',[]{}&!|>%@`';

/** The root of each document, with its aliases and merge keys as they are written. */
export function goDocuments(text: string, refuse: Refuse): Generator<ParsedNode> {
  return new Parser(text, refuse).documents();
}

class Parser {
  readonly #scanner: Scanner;
  readonly #refuse: Refuse;
  readonly #isWellFormed: boolean;
  #depth = 0;
  #values = 0;

  constructor(text: string, refuse: Refuse) {
    this.#scanner = new Scanner(text, refuse);
    this.#refuse = refuse;
    this.#isWellFormed = text.isWellFormed();
  }

  *documents(): Generator<ParsedNode> {
    const scanner = this.#scanner;
    for (scanner.skipSpace(); scanner.char !== ''; scanner.skipSpace()) {
      if (scanner.isAtDocumentEnd) {
        // Both read one document from each `---` to the next, and ignore what follows its end.
        if (scanner.char === '.') scanner.skipDocument();
        else scanner.advance('---'.length);
      } else if (scanner.char === '%' && scanner.take(version) !== '') continue;
      else {
        const { char, column } = scanner;
        yield this.#blockNode(-1, 'document');
        scanner.skipSpace();
        // kubectl reads JSON objects in a row.
        if (scanner.isAtDocumentEnd || (char === '{' && scanner.char === '{')) continue;
        if (char === '{' || !scanner.isFirstOnLine || scanner.column >= column) {
          throw scanner.invalid('this does not belong to the document before it; is --- missing?');
        }
        scanner.skipDocument();
      }
    }
  }

  /**
   * @param indent the column of the collection that has the node
   * @param after `key` is a key with its colon, and `explicit` a `?` or the `:` that belongs to it
   */
  #blockNode(indent: number, after: 'document' | 'key' | 'explicit' | 'dash'): ParsedNode {
    const scanner = this.#scanner;
    /** What stands on a line of its own belongs to a map, and not to its first key. */
    let above: Properties | undefined;
    for (;;) {
      scanner.skipBlanks();
      const emptyAt = scanner.offset;
      scanner.skipSpace();
      if (scanner.isAtDocumentEnd || !this.#isWithin(indent, after !== 'dash')) {
        return this.#finished(this.#scalar(emptyAt), above);
      }
      const { column, lineStart, offset, isFirstOnLine } = scanner;
      const mayNest = isFirstOnLine || after === 'dash' || after === 'explicit';
      if (mayNest && scanner.isAt('-')) return this.#finished(this.#blockList(), above);
      if (mayNest && scanner.isAt('?')) return this.#finished(this.#blockMap(column), above);
      const own = this.#properties();
      if (own && (scanner.char === '\n' || scanner.char === '#')) {
        above = { ...above, ...own };
        continue;
      }
      const node = this.#content(indent, own);
      scanner.skipBlanks();
      if (scanner.isFirstOnLine || !scanner.isAt(':')) {
        return this.#finished(node, above ? { ...above, ...own } : own);
      }
      if (!mayNest || scanner.lineStart !== lineStart) {
        throw scanner.invalid('no key can end here; correct the indentation, or quote the value');
      }
      return this.#finished(this.#blockMap(column, offset, this.#finished(node, own)), above);
    }
  }

  /** A `|` or `>` may stand as far left as its key, and so may a list in a map. */
  #isWithin(indent: number, isInMap: boolean): boolean {
    const scanner = this.#scanner;
    if (!scanner.isFirstOnLine || (indent < 0 && scanner.char === '{')) return true;
    const column = scanner.indentation();
    if (column !== indent) return column > indent;
    return scanner.char === '|' || scanner.char === '>' || (isInMap && scanner.isAt('-'));
  }

  #blockList(): ParsedNode {
    const scanner = this.#scanner;
    const { column, offset } = scanner;
    const list = this.#opened(new YAMLSeq<ParsedNode>(), offset);
    do {
      scanner.advance();
      list.items.push(this.#blockNode(column, 'dash'));
    } while (this.#goesOnAt(column) && scanner.isAt('-'));
    this.#depth--;
    return list;
  }

  /** @param first its first key, if that has been read up to the colon */
  #blockMap(column: number, offset: number = this.#scanner.offset, first?: ParsedNode): ParsedNode {
    const map = this.#opened(new YAMLMap<ParsedNode, ParsedNode>(), offset);
    map.items.push(this.#blockEntry(column, first));
    while (this.#goesOnAt(column)) map.items.push(this.#blockEntry(column));
    this.#depth--;
    return map;
  }

  #blockEntry(column: number, known?: ParsedNode): Entry {
    const scanner = this.#scanner;
    const isExplicit = known === undefined && scanner.isAt('?');
    if (isExplicit) scanner.advance();
    const key = known ?? (isExplicit ? this.#blockNode(column, 'explicit') : this.#key(column));
    if (isExplicit && !(this.#goesOnAt(column) && scanner.isAt(':'))) return this.#entry(key);
    scanner.advance();
    return this.#entry(key, this.#blockNode(column, isExplicit ? 'explicit' : 'key'));
  }

  #key(column: number): ParsedNode {
    const scanner = this.#scanner;
    const { offset, lineStart } = scanner;
    const own = this.#properties();
    const key = this.#finished(this.#content(column, own), own);
    scanner.skipBlanks();
    if (scanner.isAt(':') && scanner.lineStart === lineStart) return key;
    throw scanner.invalid('expected a key with a colon and a space; check the indentation', offset);
  }

  /** Whether the next line has this indentation, and not a smaller one. */
  #goesOnAt(column: number): boolean {
    const scanner = this.#scanner;
    scanner.skipSpace();
    if (scanner.isAtDocumentEnd) return false;
    if (!scanner.isFirstOnLine) throw scanner.invalid('unexpected text after a value');
    if (scanner.indentation() <= column) return scanner.column === column;
    throw scanner.invalid('the indentation of this line fits no map or list above it');
  }

  #flowCollection(): ParsedNode {
    const scanner = this.#scanner;
    const { char: open, offset } = scanner;
    const close = open === '{' ? '}' : ']';
    const map = open === '{' ? new YAMLMap<ParsedNode, ParsedNode>() : null;
    const list = new YAMLSeq<ParsedNode>();
    const collection = this.#opened(map ?? list, offset);
    const next = (): string => {
      scanner.skipSpace();
      if (scanner.isAtDocumentEnd) throw scanner.invalid(`this ${open} is not closed`, offset);
      return scanner.char;
    };
    for (scanner.advance(); next() !== close;) {
      if (scanner.char === ',') throw scanner.invalid('a value is missing before this comma');
      const isExplicit = scanner.char === '?';
      if (isExplicit) scanner.advance();
      const key = this.#flowNode(next);
      const hasValue = next() === ':';
      if (hasValue) scanner.advance();
      const value = hasValue ? this.#flowNode(next) : undefined;
      if (map) map.items.push(this.#entry(key, value));
      else list.items.push(hasValue || isExplicit ? this.#mapOf(this.#entry(key, value)) : key);
      if (next() === ',') scanner.advance();
      else if (scanner.char !== close) throw scanner.invalid(`expected a comma or ${close}`);
    }
    scanner.advance();
    this.#depth--;
    return collection;
  }

  /** @param next goes to the next token, and gives its first character */
  #flowNode(next: () => string): ParsedNode {
    let own: Properties | undefined;
    while ('&!'.includes(next())) own = { ...own, ...this.#properties() };
    const isEmpty = ',]}'.includes(this.#scanner.char);
    return this.#finished(isEmpty ? this.#scalar() : this.#content(null, own), own);
  }

  #mapOf(entry: Entry): ParsedNode {
    const map = new YAMLMap<ParsedNode, ParsedNode>();
    map.items.push(entry);
    return this.#placed(map, entry.key.range[0]);
  }

  #entry(key: ParsedNode, value: ParsedNode = this.#finished(this.#scalar(key.range[0]))): Entry {
    // A symbol, as in the library, so that several merge keys are no repeated key.
    if (key instanceof Scalar && key.type === 'PLAIN' && key.value === '<<' && !key.tag) {
      key.value = Symbol('<<');
    }
    return new Pair(key, value);
  }

  /** The anchor and the tag on the present line. */
  #properties(): Properties | undefined {
    const scanner = this.#scanner;
    let found: Properties | undefined;
    for (; scanner.char === '&' || scanner.char === '!'; scanner.skipBlanks()) {
      found =
        scanner.char === '&'
          ? { ...found, anchor: scanner.take(anchorOrAlias).slice(1) }
          : { ...found, tag: scanner.take(tag) };
    }
    return found;
  }

  /**
   * Any node but a map or list in block style.
   * @param indent null within `[]` and `{}`
   */
  #content(indent: number | null, own: Properties | undefined): ParsedNode {
    const scanner = this.#scanner;
    const { char, offset, isFirstOnLine } = scanner;
    if (char === '[' || char === '{') return this.#flowCollection();
    if (char === '*') return this.#placed(new Alias(scanner.take(anchorOrAlias).slice(1)), offset);
    if (char === '"' || char === "'") {
      const type = char === '"' ? 'QUOTE_DOUBLE' : 'QUOTE_SINGLE';
      return this.#scalar(offset, scanner.quoted(char), type);
    }
    if (indent !== null && (char === '|' || char === '>')) {
      const type = char === '|' ? 'BLOCK_LITERAL' : 'BLOCK_FOLDED';
      return this.#scalar(offset, scanner.block(indent), type);
    }
    if (scanner.isAt(':') && own) return this.#scalar();
    const isIndicator = reserved.includes(char) || ('-?:'.includes(char) && scanner.isAt(char));
    const text = scanner.plain(indent);
    const mistake = isFirstOnLine ? pastingMistake(text) : null;
    if (mistake) throw this.#refuse(offset, mistake, 'pasted');
    if (!isIndicator) return this.#scalar(offset, text);
    throw scanner.invalid(`unexpected ${char}; check the indentation, or quote the value`, offset);
  }

  #scalar(offset = this.#scanner.offset, source = '', type: Scalar.Type = 'PLAIN'): ParsedNode {
    if (!this.#isWellFormed && !source.isWellFormed()) throw this.#refuse(offset, notUnicode);
    return this.#placed(Object.assign(new Scalar(source), { source, type }), offset);
  }

  /** Gives a node its anchor and tag, and a scalar the value that its tag and style call for. */
  #finished(node: ParsedNode, properties?: Properties): ParsedNode {
    if (properties && node instanceof Alias) {
      throw this.#scanner.invalid('an alias takes no anchor or tag', node.range?.[0]);
    }
    if (properties) Object.assign(node, properties);
    if (!(node instanceof Scalar)) return node;
    node.value = scalarValue(node.source, node.type === 'PLAIN', node.tag);
    if (node.value !== undefined) return node;
    throw this.#scanner.invalid('this value does not fit its tag', node.range[0]);
  }

  /** The caller lowers the depth again at the collection's end. */
  #opened<T extends YAMLMap | YAMLSeq>(collection: T, offset: number): T & ParsedNode {
    if (++this.#depth > inputLimits.depth) throw this.#refuse(offset, tooDeep, 'over-limit');
    return this.#placed(collection, offset);
  }

  /** Only the start of a node's range is ever read. */
  #placed<T extends Alias | Scalar | YAMLMap | YAMLSeq>(node: T, offset: number): T & ParsedNode {
    if (++this.#values > inputLimits.values)
      throw this.#refuse(offset, tooManyValues, 'over-limit');
    node.range = [offset, offset, offset];
    return node as T & ParsedNode;
  }
}
