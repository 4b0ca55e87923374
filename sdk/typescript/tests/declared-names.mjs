// Lists the names that the declarations of an npm package export, as the TypeScript compiler sees them.

import { readFileSync, realpathSync } from "node:fs";
import { join, posix } from "node:path";
import { API, ModuleKind, SymbolFlags } from "typescript/sync";

/** @import { Checker, Symbol, Type } from "typescript/sync" */

/** Reaches `Earlybird.catalog.listSeats.all`. */
const DEPTH_MAX = 3;

/**
 * Returns lines such as `@earlybird/sdk member Earlybird.close`, for each entry point of the package in `folder`.
 * @type {(folder: string) => string[]}
 */
export function listDeclaredNames(folder) {
  const root = realpathSync(folder);
  const { name, exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const entries = Object.entries(exports).filter(([, { types }]) => types).map(([entry, { types }]) => [posix.join(name, entry), join(root, types)]);
  const api = new API({ cwd: root });
  try {
    const program = api.createProgram(entries.map(([, file]) => file), { module: ModuleKind.NodeNext, strict: true });
    const { checker } = program.getProject();
    return entries.flatMap(([entry, file]) => listExports(checker, checker.getSymbolAtLocation(program.getSourceFile(file)), root).map(line => `${entry} ${line}`));
  } finally {
    api.close();
  }
}

/** @type {(checker: Checker, module: Symbol, root: string) => string[]} */
function listExports(checker, module, root) {
  const exports = checker.getExportsOfModule(module).map(each => {
    const symbol = each.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each;
    return { name: each.name, symbol, type: symbol.flags & SymbolFlags.Type ? checker.getDeclaredTypeOfSymbol(symbol) : undefined };
  });
  const exportedTypes = new Set(exports.map(({ type }) => type));
  const isInPackage = ({ path }) => path.toLowerCase().startsWith(root.toLowerCase()) && !path.includes("node_modules", root.length);
  // The DOM declares the `detail` of an event, but the package decides its fields.
  const isPublic = ({ name, declarations }) => name === "detail" || (!name.includes("#") && declarations.some(isInPackage));

  /** @type {(path: string, type: Type, depth: number) => string[]} */
  function listMembers(path, type, depth) {
    if (depth === DEPTH_MAX || (depth > 0 && exportedTypes.has(type))) return [];
    if (type.isUnionType()) return type.getTypes().flatMap(each => listMembers(path, each, depth));
    if (type.isStringLiteralType()) return [`literal ${path} "${type.value}"`];
    const base = type.isClassOrInterface() && checker.getBaseTypes(type).find(each => exportedTypes.has(each));
    const members = checker.getPropertiesOfType(type).filter(member => isPublic(member) && !(base && checker.getPropertyOfType(base, member.name)));
    const lines = members.flatMap(member => [
      `member ${path}.${member.name}`,
      ...listMembers(`${path}.${member.name}`, checker.getNonNullableType(checker.getTypeOfSymbol(member)), depth + 1),
    ]);
    return base ? [`type ${path} extends ${base.getSymbol().name}`, ...lines] : lines;
  }

  return exports.flatMap(({ name, symbol, type }) => {
    const lines = symbol.flags & SymbolFlags.Value ? [`value ${name}`] : [];
    if (type) lines.push(`type ${name}`);
    // `make check-breaking` guards the fields of messages.
    if (type && !checker.getPropertyOfType(type, "$typeName")) lines.push(...listMembers(name, type, 0));
    const statics = symbol.flags & (SymbolFlags.Class | SymbolFlags.Enum) ? [...symbol.getExports().keys()] : [];
    return [...lines, ...statics.filter(key => key !== "prototype").map(key => `value ${name}.${key}`)];
  });
}
