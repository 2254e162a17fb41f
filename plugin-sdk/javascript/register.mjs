// Makes `mgrp` importable from any folder of this process, and loads TypeScript. The runner loads it first; for your own tests:
//   node --import mgrp/register --test test/*.test.ts
import './lib/resolve.js';
