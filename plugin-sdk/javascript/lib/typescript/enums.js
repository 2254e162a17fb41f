'use strict';

const { Scope } = require('./scope.js');
const { quote } = require('./source.js');

/** @typedef {import('./source.js').Node} Node */
/** @typedef {import('./transform.js').Transform} Transform */

const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;
const RESERVED = new Set(`arguments await break case catch class const continue debugger default delete do else enum eval export extends
  false finally for function if implements import in instanceof interface let new null package private protected public return static
  super switch this throw true try typeof var void while with yield`.split(/\s+/));
const OPERATORS = ['+', '-', '~', '*', '/', '%', '**', '<<', '>>', '>>>', '&', '|', '^'];

/**
 * Turns an enum into a block in which each member is a constant, so that a member can use the others by name:
 * `var E = {}; { const $enum = E; { const A = $enum["A"] = 0; $enum[A] = "A"; } }`
 * @param {Transform} transform @param {Node} node @param {Scope} scope
 */
function compileEnum(transform, node, scope) {
  const { source } = transform;
  const { name } = node.id;
  const earlier = scope.own(name)?.type === 'TSEnumDeclaration' ? scope.own(name) : undefined;
  /** @type {Node[]} */
  const inherited = earlier?.allMembers ?? [];
  /** @type {Node[]} */
  const members = node.body.members;
  scope.add(name, { ...node, allMembers: [...inherited, ...members] });
  const inner = new Scope(scope);
  [...inherited, ...members].forEach((member) => inner.add(nameOf(member), member));

  const object = source.freeName('enum');
  const declaration = earlier === undefined ? `${scope.parent === undefined ? 'var' : 'let'} ${name} = {};` : '';
  const aliases = inherited.filter(isVariable).map((member) => ` const ${nameOf(member)} = ${object}.${nameOf(member)};`);
  source.replace(node.start, node.body.start + 1, `${declaration} { const ${object} = ${name}; {${aliases.join('')}`);
  source.replace(node.end - 1, node.end, '} }');

  let next = '0';
  members.forEach((member, index) => {
    const key = quote(nameOf(member));
    const value = isVariable(member) ? nameOf(member) : `${object}${index}`;
    const [assign, reverse] = [`const ${value} = ${object}[${key}]`, `${object}[${value}] = ${key};`];
    const { initializer } = member;
    if (initializer) {
      source.replace(member.start, initializer.start, `${assign} = (`);
      transform.visit(initializer, inner);
      transform.later(() => {
        // tsc maps every value back to its name, unless it knows that it is a string. It also turns a constant -0 into 0.
        const ofConstant = `if (typeof ${value} === "number") { ${object}[${key}] += 0; ${reverse} }`;
        source.insert(member.end, `); ${isStringSyntax(initializer) ? '' : isConstant(initializer, inner) ? ofConstant : reverse}`);
      });
    } else {
      source.replace(member.start, member.end, `${assign} = ${next}; ${reverse}`);
    }
    source.eraseToken(',', member.end, members[index + 1]?.start ?? node.end);
    next = `${value} + 1`;
  });
}

/** @param {Node} member @returns {string} */
function nameOf(member) {
  return member.id.name ?? member.id.value;
}

/** @param {Node} member */
function isVariable(member) {
  return (member.id.type === 'Identifier' || IDENTIFIER.test(nameOf(member))) && !RESERVED.has(nameOf(member));
}

/** Whether the syntax alone shows that the value is a string. @param {Node} node @returns {boolean} */
function isStringSyntax(node) {
  switch (node.type) {
    case 'ParenthesizedExpression':
      return isStringSyntax(node.expression);
    case 'BinaryExpression':
      return node.operator === '+' && (isStringSyntax(node.left) || isStringSyntax(node.right));
    default:
      return node.type === 'StringLiteral' || node.type === 'TemplateLiteral';
  }
}

/**
 * Whether tsc computes the value while it compiles. An import and a member of an enum are taken for constants.
 * @param {Node} node @param {Scope} scope @param {Node[]} [path] The constants that lead here, which may form a cycle.
 * @returns {boolean}
 */
function isConstant(node, scope, path = []) {
  switch (node.type) {
    case 'ParenthesizedExpression':
      return isConstant(node.expression, scope, path);
    case 'UnaryExpression':
      return OPERATORS.includes(node.operator) && isConstant(node.argument, scope, path);
    case 'BinaryExpression':
      return OPERATORS.includes(node.operator) && isConstant(node.left, scope, path) && isConstant(node.right, scope, path);
    case 'MemberExpression':
      return isConstant(node.object, scope, path);
    case 'Identifier': {
      const home = scope.find(node.name);
      const declaration = home?.own(node.name);
      if (home === undefined || declaration === undefined || path.includes(declaration)) {
        return false;
      }
      return declaration.type === 'VariableDeclarator'
        ? Boolean(declaration.init) && !declaration.id.typeAnnotation && isConstant(declaration.init, home, [...path, declaration])
        : /^(TSEnum|Import)/.test(declaration.type);
    }
    default:
      return node.type === 'NumericLiteral' || isStringSyntax(node);
  }
}

module.exports = { compileEnum };
