'use strict';

// The SDK imports it, and goes on when it fails.
for (const name of ['exec', 'execFile', 'execFileSync', 'execSync', 'fork', 'spawn', 'spawnSync']) {
  /** @type {Record<string, () => never>} */ (exports)[name] = () => {
    const message = `child_process.${name} needs Node.js, and this module runs on Jint${process.env.MGRP_JINT_REASON ?? ''}`;
    throw Object.assign(new Error(message), { stderr: '' });
  };
}
