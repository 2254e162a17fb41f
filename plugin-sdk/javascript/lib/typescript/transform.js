'use strict';

// Turns TypeScript into the JavaScript that tsc would emit with `isolatedModules`. Babel parses the file. This code walks the tree and
// edits the original text, mostly by replacing types with spaces. test/corpus compares the results with those of tsc.
const { compileClass } = require('./classes.js');
const { compileEnum } = require('./enums.js');
const { ImportsAndExports, compileAlias, hasNoCode } = require('./modules.js');
const { parse } = require('./parse.js');
const { Scope } = require('./scope.js');
const { Source } = require('./source.js');

/** @typedef {import('./source.js').Node} Node */
/** @typedef {(transform: Transform, node: Node, scope: Scope) => void} Rule */

class Transform {
  /** @type {(() => void)[]} */
  #later = [];
  /** Where the statement that is being visited starts, if it is an expression. */
  expressionStart = -1;

  /** @param {Source} source */
  constructor(source) {
    this.source = source;
    this.program = parse(source);
    this.scope = new Scope();
    this.modules = new ImportsAndExports(this, this.program, this.scope);
  }

  run() {
    this.visitAll(this.program.body, this.scope);
    this.modules.finish();
    this.#later.forEach((action) => action());
    return this.source.toString();
  }

  /** Runs an action when all declarations are known. @param {() => void} action */
  later(action) {
    this.#later.push(action);
  }

  /** @param {Node} node @param {Scope} scope */
  visit(node, scope) {
    const rule = RULES[node.type];
    if (rule !== undefined) {
      rule(this, node, scope);
    } else if (node.type.startsWith('TS')) {
      throw this.source.error('this syntax is not supported: use a build step', node.start);
    } else {
      this.visitChildren(node, scope);
    }
  }

  /** @param {(Node | null | undefined)[]} nodes @param {Scope} scope */
  visitAll(nodes, scope) {
    for (const node of nodes) {
      if (node) {
        this.visit(node, scope);
      }
    }
  }

  /** @param {Node} node @param {Scope} scope */
  visitChildren(node, scope) {
    for (const value of Object.values(node)) {
      if (typeof value !== 'object' || value === null) {
        continue;
      }
      if (value.type !== undefined) {
        this.visit(value, scope);
      } else if (Array.isArray(value)) {
        this.visitAll(value, scope);
      }
    }
  }

  /** @param {Node} node @param {Scope} scope */
  visitFunction(node, scope) {
    const inner = new Scope(scope);
    (node.type === 'FunctionDeclaration' ? scope : inner).bind(node.id, node);
    if (node.type === 'ArrowFunctionExpression') {
      eraseArrowTypes(this.source, node);
    } else {
      this.visitAll([node.typeParameters, node.returnType], inner);
    }
    for (const parameter of node.params) {
      if (parameter.name === 'this') {
        this.source.erase(parameter.start, node.params[1]?.start ?? this.source.find(')', parameter.end));
      } else {
        inner.bind(parameter, node);
        this.visit(parameter.parameter ?? parameter, inner);
      }
    }
    this.visit(node.body, new Scope(inner, true));
  }
}

/** No line may end before `=>`, or after `async` or `return`, so the parentheses move. @param {Source} source @param {Node} node */
function eraseArrowTypes(source, { typeParameters, returnType, params, start }) {
  if (typeParameters) {
    source.replace(typeParameters.start, source.find('(', typeParameters.end) + 1, '(');
  }
  if (returnType) {
    source.erase(source.find(')', params.at(-1)?.end ?? typeParameters?.end ?? start), returnType.end - 1);
    source.replace(returnType.end - 1, returnType.end, ')');
  }
}

/** At the start of a statement, a new parenthesis could call the line before it. @param {Transform} transform @param {Node} node */
const openParenthesis = (transform, node) => (node.start === transform.expressionStart ? '0, (' : '(');

/** @type {Rule} */
function visitAssertion(transform, node, scope) {
  transform.visit(node.expression, scope);
  transform.source.erase(node.expression.end, node.end);
}

/** @type {Rule} */
function visitBinary(transform, { left, right }, scope) {
  let operand = left;
  while (operand.type === 'TSAsExpression' || operand.type === 'TSSatisfiesExpression') {
    operand = operand.expression;
  }
  // `a + b as T * c` means `(a + b) * c`.
  const needsParentheses = operand !== left && operand.type === 'BinaryExpression';
  if (needsParentheses) {
    transform.source.insert(left.start, openParenthesis(transform, left));
  }
  transform.visit(left, scope);
  if (needsParentheses) {
    transform.source.insert(left.end, ')');
  }
  transform.visit(right, scope);
}

/** @type {Rule} */
function visitVariables(transform, node, scope) {
  for (const declarator of node.declarations) {
    (node.kind === 'var' ? scope.ofVars : scope).bind(declarator.id, node.kind === 'const' ? declarator : node);
    if (declarator.definite) {
      transform.source.eraseToken('!', declarator.start);
    }
    transform.visitAll([declarator.id, declarator.init], scope);
  }
}

/** @type {Rule} */
function visitPattern(transform, node, scope) {
  if (node.optional) {
    transform.source.eraseToken('?', (node.elements ?? node.properties).findLast(Boolean)?.end ?? node.start);
  }
  transform.visitChildren(node, scope);
}

/** @type {Rule} */
function visitLoop(transform, node, scope) {
  const inner = new Scope(scope);
  const head = node.init ?? node.left;
  if (head?.type === 'VariableDeclaration') {
    visitVariables(transform, head, inner);
  } else if (head) {
    transform.visit(head, inner);
  }
  transform.visitAll([node.test, node.update, node.right, node.body], inner);
}

/** @type {Rule} */
function visitExport(transform, node, scope) {
  const { declaration } = node;
  if (!declaration || declaration.type === 'Identifier') {
    transform.modules.add(node);
    return;
  }
  if (declaration.type === 'TSEnumDeclaration' && scope.own(declaration.id.name)?.type === 'TSEnumDeclaration') {
    transform.source.replace(node.start, declaration.start, ';'); // The first declaration of the enum has exported it.
  }
  if (declaration.type === 'TSImportEqualsDeclaration') {
    compileAlias(transform, declaration, scope);
  } else {
    transform.visit(declaration, scope);
  }
  transform.source.terminate(node);
}

/** @param {Rule} rule @returns {Rule} */
const declaration = (rule) => (transform, node, scope) => (hasNoCode(node) ? transform.source.remove(node) : rule(transform, node, scope));
/** @param {string} message @returns {Rule} */
const refuse = (message) => (transform, node) => {
  throw transform.source.error(message, node.start);
};
/** @type {Rule} */
const skip = () => {};
/** @type {Rule} */
const erase = (transform, node) => transform.source.erase(node.start, node.end);
/** @type {Rule} */
const remove = (transform, node) => transform.source.remove(node);
/** @type {Rule} */
const visitFunction = (transform, node, scope) => transform.visitFunction(node, scope);
/** @type {Rule} */
const visitMember = (transform, node, scope) => transform.visitAll([node.object, node.computed ? node.property : null], scope);
/** @type {Rule} */
const visitImport = (transform, node) => transform.modules.add(node);
/** @type {Rule} */
const visitResult = (transform, node, scope) => {
  transform.visitAll([node.argument], scope);
  transform.source.terminate(node);
};

/** @type {Record<string, Rule | undefined>} A node of JavaScript without a rule only has its children visited. */
const RULES = {
  Identifier(transform, node, scope) {
    transform.modules.mention(node.name, scope);
    if (node.optional) {
      transform.source.eraseToken('?', node.start);
    }
    if (node.typeAnnotation) {
      erase(transform, node.typeAnnotation, scope);
    }
  },
  // In the following nodes, some identifiers do not name variables.
  MemberExpression: visitMember,
  OptionalMemberExpression: visitMember,
  ObjectProperty: (transform, node, scope) => transform.visitAll([node.computed ? node.key : null, node.value], scope),
  ObjectMethod(transform, node, scope) {
    transform.visitAll([node.computed ? node.key : null], scope);
    transform.visitFunction(node, scope);
  },
  LabeledStatement: (transform, node, scope) => transform.visit(node.body, scope),
  BreakStatement: skip,
  ContinueStatement: skip,
  MetaProperty: skip,
  PrivateName: skip,
  // These frequent nodes have rules only for speed.
  StringLiteral: skip,
  NumericLiteral: skip,
  TemplateElement: skip,

  BlockStatement: (transform, node, scope) => transform.visitAll(node.body, new Scope(scope)),
  CatchClause(transform, node, scope) {
    const inner = new Scope(scope);
    inner.bind(node.param, node);
    transform.visitChildren(node, inner);
  },
  SwitchStatement(transform, node, scope) {
    transform.visit(node.discriminant, scope);
    transform.visitAll(node.cases, new Scope(scope));
  },
  ForStatement: visitLoop,
  ForInStatement: visitLoop,
  ForOfStatement: visitLoop,
  ExpressionStatement(transform, node, scope) {
    transform.expressionStart = node.start;
    transform.visit(node.expression, scope);
    transform.source.terminate(node);
  },
  ReturnStatement: visitResult,
  ThrowStatement: visitResult,
  VariableDeclaration: declaration((transform, node, scope) => {
    visitVariables(transform, node, scope);
    transform.source.terminate(node);
  }),
  FunctionDeclaration: visitFunction,
  FunctionExpression: visitFunction,
  ArrowFunctionExpression: visitFunction,
  ClassDeclaration: declaration(compileClass),
  ClassExpression: compileClass,
  ObjectPattern: visitPattern,
  ArrayPattern: visitPattern,
  BinaryExpression: visitBinary,

  ImportDeclaration: declaration(visitImport),
  ExportAllDeclaration: declaration(skip),
  ExportNamedDeclaration: declaration(visitExport),
  ExportDefaultDeclaration: declaration(visitExport),
  TSImportEqualsDeclaration: declaration(visitImport),
  TSExportAssignment: refuse('a TypeScript file is an ES module: write "export default" instead of "export ="'),

  TSTypeAnnotation: erase,
  TSTypeParameterDeclaration: erase,
  TSTypeParameterInstantiation: erase,
  TSInstantiationExpression: visitAssertion,
  TSAsExpression: visitAssertion,
  TSSatisfiesExpression: visitAssertion,
  TSNonNullExpression: visitAssertion,
  TSTypeAssertion(transform, node, scope) {
    transform.source.replace(node.start, node.expression.start, openParenthesis(transform, node));
    transform.visit(node.expression, scope);
    transform.source.insert(node.end, ')');
  },
  TSInterfaceDeclaration: remove,
  TSTypeAliasDeclaration: remove,
  TSDeclareFunction: remove,
  TSNamespaceExportDeclaration: remove,
  TSEnumDeclaration: declaration(compileEnum),
  TSModuleDeclaration: declaration(refuse('namespaces with code are not supported: move the code to its own file, or use a build step')),
};

/** @param {string} text @param {string} file */
function transform(text, file) {
  return new Transform(new Source(text, file)).run();
}

exports.Transform = Transform;
exports.transform = transform;
