'use strict';

/** @typedef {Record<string, any>} Schema A JSON Schema. */
/** @typedef {{params?: Schema, query?: Schema, body?: Schema, responses?: Record<string, Schema | null>}} RouteSchema */
/** @typedef {(value: any, path: string) => string | undefined} Check Returns what is wrong with a value. */

const NOTES = ['$schema', '$comment', 'title', 'description', 'default', 'examples', 'deprecated', 'format'];
const BINARY = 'application/octet-stream';
const NUMBER = /^-?\d+(\.\d+)?([eE][-+]?\d+)?$/;

/** @param {unknown} value @returns {value is Schema} */
const isObject = (value) => typeof value === 'object' && value !== null && !Array.isArray(value);

/** @type {Record<string, (value: unknown) => boolean>} */
const TYPES = {
  string: (value) => typeof value === 'string',
  integer: Number.isInteger,
  number: Number.isFinite,
  boolean: (value) => typeof value === 'boolean',
  null: (value) => value === null,
  array: Array.isArray,
  object: isObject,
};

/** @param {string} type @param {(value: any) => boolean} holds @param {string} demand @returns {Check} */
const rule = (type, holds, demand) => (value, path) => (TYPES[type](value) && !holds(value) ? `${path} must ${demand}` : undefined);

/** @template T @param {T[]} items @param {(item: T, index: number) => string | undefined} check */
function firstProblem(items, check) {
  for (let index = 0; index < items.length; index++) {
    const problem = check(items[index], index);
    if (problem !== undefined) {
      return problem;
    }
  }
  return undefined;
}

/** @param {unknown[]} allowed @returns {Check} */
const oneOf = (allowed) => (value, path) => (allowed.includes(value) ? undefined : `${path} must be one of ${allowed.join(', ')}`);

/** @type {Record<string, (argument: any, schema: Schema) => Check>} */
const KEYWORDS = {
  type(declared) {
    const types = [declared].flat();
    if (!types.every((type) => Object.hasOwn(TYPES, type))) {
      throw new TypeError(`"${declared}" is not a type of JSON Schema`);
    }
    return (value, path) => (types.some((type) => TYPES[type](value)) ? undefined : `${path} must have the type ${types.join(' or ')}`);
  },
  enum: oneOf,
  const: (only) => oneOf([only]),
  minimum: (bound) => rule('number', (value) => value >= bound, `be at least ${bound}`),
  maximum: (bound) => rule('number', (value) => value <= bound, `be at most ${bound}`),
  exclusiveMinimum: (bound) => rule('number', (value) => value > bound, `be more than ${bound}`),
  exclusiveMaximum: (bound) => rule('number', (value) => value < bound, `be less than ${bound}`),
  minLength: (bound) => rule('string', (value) => [...value].length >= bound, `have at least ${bound} characters`),
  maxLength: (bound) => rule('string', (value) => [...value].length <= bound, `have at most ${bound} characters`),
  minItems: (bound) => rule('array', (value) => value.length >= bound, `have at least ${bound} items`),
  maxItems: (bound) => rule('array', (value) => value.length <= bound, `have at most ${bound} items`),
  pattern(source) {
    const expression = new RegExp(source, 'u');
    return rule('string', (value) => expression.test(value), `match ${source}`);
  },
  items(item) {
    const check = compile(item);
    return (value, path) => (Array.isArray(value) ? firstProblem(value, (one, index) => check(one, `${path}[${index}]`)) : undefined);
  },
  required: (/** @type {string[]} */ names) => (value, path) =>
    firstProblem(isObject(value) ? names : [], (name) => (Object.hasOwn(value, name) ? undefined : `${path} lacks '${name}'`)),
  properties(members) {
    const checks = new Map(Object.entries(members).map(([name, member]) => [name, compile(member)]));
    return eachMember((name) => checks.get(name));
  },
  additionalProperties(other, schema) {
    const check = compile(other);
    return eachMember((name) => (Object.hasOwn(schema.properties ?? {}, name) ? undefined : check));
  },
  anyOf(/** @type {Schema[]} */ choices) {
    const checks = choices.map(compile);
    return (value, path) => (checks.some((check) => check(value, path) === undefined) ? undefined : checks[0](value, path));
  },
};

/** @param {(name: string) => Check | undefined} checkOf @returns {Check} */
function eachMember(checkOf) {
  return (value, path) =>
    firstProblem(isObject(value) ? Object.keys(value) : [], (name) => checkOf(name)?.(value[name], `${path}.${name}`));
}

/** A keyword that would not be enforced is refused, because the handler relies on it. @param {unknown} schema @returns {Check} */
function compile(schema) {
  if (typeof schema === 'boolean') {
    return (_, path) => (schema ? undefined : `${path} is not allowed`);
  }
  if (!isObject(schema)) {
    throw new TypeError('a JSON Schema must be an object');
  }
  const checks = Object.entries(schema).filter(([keyword]) => !NOTES.includes(keyword)).map(([keyword, argument]) => {
    if (!Object.hasOwn(KEYWORDS, keyword)) {
      throw new TypeError(`"${keyword}" cannot be checked in a request; use ${Object.keys(KEYWORDS).join(', ')}`);
    }
    return KEYWORDS[keyword](argument, schema);
  });
  return (value, path) => firstProblem(checks, (check) => check(value, path));
}

/** The alternatives of a schema. Each has a `type`, unless it allows all types. @param {unknown} schema @returns {Schema[]} */
function choicesOf(schema) {
  const { anyOf, oneOf: choices = anyOf, ...common } = isObject(schema) ? schema : {};
  if (Array.isArray(choices)) {
    return choices.flatMap((choice) => choicesOf({ ...common, ...choice }));
  }
  const values = 'const' in common ? [common.const] : common.enum;
  if (!Array.isArray(values)) {
    return [common];
  }
  return Object.keys(TYPES).filter((type) => values.some(TYPES[type])).map((type) => ({ ...common, type }));
}

/** A text that is of none of the types stays as it is, so that the check refuses it. @param {string} text @param {string[]} types */
function fromText(text, types) {
  if (NUMBER.test(text) && (types.includes('number') || (types.includes('integer') && Number.isInteger(Number(text))))) {
    return Number(text);
  }
  return types.includes('boolean') && ['true', 'false'].includes(text) ? text === 'true' : text;
}

/**
 * A URL has only texts, so they are read as each alternative would need them, until one is valid.
 * @param {unknown} schema
 * @returns {(texts: string[]) => unknown} Returns undefined if there are several texts, and the schema allows no list.
 */
function compileReader(schema) {
  const check = compile(schema);
  /** @type {((texts: string[]) => unknown)[]} */
  const readers = [];
  for (const choice of choicesOf(schema)) {
    const types = [choice.type].flat();
    if (types.includes('array')) {
      const readItem = compileReader(choice.items ?? true);
      readers.push((texts) => texts.map((text) => readItem([text])));
    }
    readers.push((texts) => (texts.length === 1 ? fromText(texts[0], types) : undefined));
  }
  return (texts) => {
    const values = readers.map((read) => read(texts)).filter((value) => value !== undefined);
    return values.find((value) => check(value, '') === undefined) ?? values[0];
  };
}

/** @param {Schema} schema @returns {(texts: [string, string][], path: string) => string | undefined} */
function compileParameters(schema) {
  if (!isObject(schema?.properties)) {
    throw new TypeError('"params" and "query" must be JSON Schemas with "properties"');
  }
  const check = compile(schema);
  const readers = new Map(Object.entries(schema.properties).map(([name, member]) => [name, compileReader(member)]));
  return (pairs, path) => {
    /** @type {Record<string, string[]>} */
    const given = Object.create(null);
    for (const [name, text] of pairs) {
      (given[name] ??= []).push(text);
    }
    const values = Object.create(null);
    for (const [name, texts] of Object.entries(given)) {
      const read = readers.get(name);
      values[name] = read === undefined ? texts.at(-1) : read(texts);
      if (values[name] === undefined) {
        return `${path}.${name} is given more than once`;
      }
    }
    return check(values, path);
  };
}

/**
 * @param {RouteSchema} schema
 * @param {string} route The method and the path.
 * @returns {(request: {params: Record<string, string>, query: URLSearchParams, json(): unknown}) => string | undefined}
 */
function compileRequest(schema, route) {
  const unknown = Object.keys(schema).find((name) => !['params', 'query', 'body', 'responses'].includes(name));
  if (!isObject(schema) || unknown !== undefined) {
    throw new TypeError('it must be an object with only "params", "query", "body" and "responses"');
  }
  if (!Object.entries(schema.responses ?? {}).every(([status, body]) => /^[2-5]\d\d$/.test(status) && (body === null || isObject(body)))) {
    throw new TypeError('"responses" must have a JSON Schema or null for each status');
  }
  const params = schema.params && compileParameters(schema.params);
  const absent = Object.keys(schema.params?.properties ?? {}).find((name) => !route.includes(`{${name}}`));
  if (absent !== undefined) {
    throw new TypeError(`"params" has '${absent}', but the path has no {${absent}}`);
  }
  const query = schema.query && compileParameters(schema.query);
  const body = schema.body && compile(schema.body);
  return (request) =>
    params?.(Object.entries(request.params), 'path') ??
    query?.([...request.query], 'query') ??
    body?.(request.json(), '$')?.replace(/^\$ /, "the request's body ");
}

/** A handler's string is sent as text, and its bytes as they are. @param {Schema | null} schema */
function contentOf(schema) {
  if (schema === null) {
    return {};
  }
  const media = choicesOf(schema).flatMap((choice) => [choice.type].flat().map((type) =>
    choice.contentMediaType ?? (type !== 'string' ? 'application/json' : choice.format === 'binary' ? BINARY : 'text/plain')));
  return Object.fromEntries(media.map((name) => [name, schema]));
}

/** @param {import('./routes.js').RouteDeclaration} declaration @param {Schema} [schema] */
function describeBody({ method, max_body_bytes: maxBodyBytes }, schema) {
  if (maxBodyBytes !== undefined) {
    return { body: { required: true, media: BINARY, schema: { type: 'string', format: 'binary' } } };
  }
  const hasBody = schema !== undefined || !['GET', 'DELETE'].includes(method);
  return hasBody ? { body: { required: schema !== undefined, schema: schema ?? {} } } : {};
}

/**
 * A route's entry in the result of `describe_routes`.
 * @param {import('./routes.js').RouteDeclaration} declaration @param {RouteSchema} schema
 */
function describeRoute(declaration, { params, query, body, responses }) {
  /** @param {string} place @param {Schema} [group] */
  const parameters = (place, group) => Object.entries(group?.properties ?? {})
    .map(([name, member]) => ({ name, in: place, required: group?.required?.includes(name) ?? false, schema: member }));
  return {
    parameters: [...parameters('path', params), ...parameters('query', query)],
    ...describeBody(declaration, body),
    responses: responses === undefined
      ? { '2XX': { '*/*': {} }, default: { '*/*': {} } }
      : Object.fromEntries(Object.entries(responses).map(([status, one]) => [status, contentOf(one)])),
  };
}

module.exports = { compileRequest, describeRoute };
