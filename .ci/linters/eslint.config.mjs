import js from '@eslint/js';
import globals from 'globals';
import typescript from 'typescript-eslint';

const forbidImports = (files, group) => ({ files, rules: { 'no-restricted-imports': ['error', { patterns: [{ group }] }] } });

export default [
  js.configs.recommended,
  {
    rules: {
      'max-len': ['error', { code: 140 }],
      // As in `for await (const _ of ticks)`.
      'no-unused-vars': ['error', { varsIgnorePattern: '^_$' }],
    },
  },
  { files: ['**/*.mjs'], languageOptions: { globals: globals.nodeBuiltin } },
  // Either kind of module, as its package.json says: read as an ES module, with what a CommonJS module finds in place.
  { files: ['**/*.js'], languageOptions: { globals: globals.node } },
  { files: ['**/*.cjs'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
  ...typescript.configs.recommended.map((config) => ({ ...config, files: ['**/*.{ts,tsx,mts,cts}'] })),
  // Their `any` is released: a narrower type would break modules that compile today.
  { files: ['plugin-sdk/javascript/types/{jobs,metrics}.d.ts'], rules: { '@typescript-eslint/no-explicit-any': 'off' } },
  // The console's layers: pages use parts, and both use the data types and helpers above their folders.
  forbidImports(['plugins/rest/frontend/src/*.ts'], ['**/pages/*', '**/parts/*']),
  forbidImports(['plugins/rest/frontend/src/parts/*'], ['**/pages/*']),
  // Some of their functions run in the browser.
  { files: ['plugins/rest/frontend/test/*'], languageOptions: { globals: globals.browser } },
];
