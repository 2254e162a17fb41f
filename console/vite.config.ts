import { defineConfig } from 'vite';

export default defineConfig({
  base: './',
  build: {
    outDir: '../artifacts/console',
    emptyOutDir: true,
    license: { fileName: 'licenses.md' },
    // The server knows these names, and no others.
    rolldownOptions: { output: { entryFileNames: 'console.js', assetFileNames: 'console[extname]' } },
  },
});
