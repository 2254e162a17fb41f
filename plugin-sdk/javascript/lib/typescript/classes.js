'use strict';

const { Scope } = require('./scope.js');

/** @typedef {import('./source.js').Node} Node */
/** @typedef {import('./source.js').Source} Source */
/** @typedef {import('./transform.js').Transform} Transform */

/** @param {Transform} transform @param {Node} node @param {Scope} scope */
function compileClass(transform, node, scope) {
  const { source } = transform;
  const inner = new Scope(scope);
  (node.type === 'ClassDeclaration' ? scope : inner).bind(node.id, node);
  refuseDecorators(source, node);
  if (node.abstract) {
    source.eraseToken('abstract', node.start);
  }
  transform.visitAll([node.typeParameters, node.superClass, node.superTypeArguments], inner);
  if (node.implements?.length > 0) {
    const before = node.superTypeArguments ?? node.superClass ?? node.typeParameters ?? node.id;
    source.erase(source.find('implements', before?.end ?? node.start), node.implements.at(-1).end);
  }
  for (const member of node.body.body) {
    compileMember(transform, member, node, inner);
  }
}

/** @param {Transform} transform @param {Node} member @param {Node} owner @param {Scope} scope */
function compileMember(transform, member, owner, scope) {
  const { source } = transform;
  refuseDecorators(source, member);
  if (member.declare || (member.abstract && !member.body) || member.type === 'TSDeclareMethod' || member.type === 'TSIndexSignature') {
    source.remove(member);
    return;
  }
  if (member.type === 'StaticBlock') {
    transform.visitAll(member.body, new Scope(scope, true));
    return;
  }
  if (member.type === 'ClassAccessorProperty') {
    compileAccessor(source, member, owner);
  } else {
    eraseModifiers(source, member, member.key.start, ';');
  }
  if (member.computed) {
    transform.visit(member.key, scope);
  }
  if (member.optional || member.definite) {
    source.eraseToken(member.optional ? '?' : '!', member.key.end);
  }
  if (member.body) {
    transform.visitFunction(member, scope);
    compileParameterProperties(source, member, owner);
  } else {
    transform.visitAll([member.typeAnnotation, member.value], scope);
    source.terminate(member);
  }
}

/** The parser refuses those of parameters. @param {Source} source @param {Node} node */
function refuseDecorators(source, node) {
  if (node.decorators?.length > 0) {
    throw source.error('decorators are not supported: use a build step', node.decorators[0].start);
  }
}

/**
 * @param {Source} source @param {Node} node @param {number} end
 * @param {string} separator Replaces a leading modifier, because `a = b` and `public [c]() {}` on the next line must stay two members.
 */
function eraseModifiers(source, node, end, separator) {
  for (const word of [node.accessibility, node.abstract && 'abstract', node.override && 'override', node.readonly && 'readonly']) {
    if (word) {
      const at = source.find(word, node.start, end);
      source.replace(at, at + word.length, at === node.start ? separator : '');
    }
  }
}

/**
 * As with tsc, each parameter property is a field before all others, and is assigned as soon as `super()` has returned.
 * @param {Source} source @param {Node} method @param {Node} owner
 */
function compileParameterProperties(source, method, owner) {
  const names = [];
  for (const property of method.params) {
    if (property.type === 'TSParameterProperty') {
      const { name } = property.parameter.left ?? property.parameter;
      if (name === undefined || method.kind !== 'constructor') {
        throw source.error('only a named parameter of a constructor can be a property', property.start);
      }
      eraseModifiers(source, property, property.parameter.start, '');
      names.push(name);
    }
  }
  if (names.length > 0) {
    const at = findSuperCall(method.body)?.end ?? method.body.start + 1;
    source.insert(owner.body.start + 1, names.map((name) => `${name};`).join(''));
    source.insert(at, `;${names.map((name) => `this.${name} = ${name};`).join(' ')}`);
  }
}

/** @param {Node} block @returns {Node | undefined} The statement. */
function findSuperCall(block) {
  for (const statement of block.body) {
    let call = statement.expression;
    while (call?.type === 'ParenthesizedExpression') {
      call = call.expression;
    }
    const found = call?.callee?.type === 'Super' ? statement : statement.type === 'TryStatement' && findSuperCall(statement.block);
    if (found) {
      return found;
    }
  }
  return undefined;
}

/**
 * Neither engine has `accessor x = 1`, so it becomes a getter, a setter and a private field.
 * @param {Source} source @param {Node} member @param {Node} owner
 */
function compileAccessor(source, member, owner) {
  const free = `${source.freeName('accessor')}${member.start}`;
  const [modifier, holder] = member.static ? ['static ', owner.id?.name ?? 'this'] : ['', 'this'];
  const key = member.computed ? `[${free}]` : source.text.slice(member.key.start, member.key.end);
  const rest = `() { return ${holder}.#${free}; } ${modifier}set ${key}(${free}) { ${holder}.#${free} = ${free}; } ${modifier}#${free}`;
  if (member.computed) {
    const bracket = source.find(']', member.key.end);
    source.replace(member.start, member.key.start, `;${modifier}get [${free} = `);
    source.replace(bracket, bracket + 1, `]${rest}`);
    source.insert(source.text.length, `\nvar ${free};`);
  } else {
    source.replace(member.start, member.key.end, `;${modifier}get ${key}${rest}`);
  }
}

module.exports = { compileClass };
