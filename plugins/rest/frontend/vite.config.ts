import { defineConfig } from 'vite';

export default defineConfig({
  base: './',
  build: {
    outDir: '../../../artifacts/console',
    emptyOutDir: true,
    license: { fileName: 'licenses.md' },
    // There is only one script, and licenses.md would not cover this code of Vite's.
    modulePreload: false,
    // The server knows these names, and no others.
    rolldownOptions: { output: { entryFileNames: 'console.js', assetFileNames: 'console[extname]' } },
  },
});
