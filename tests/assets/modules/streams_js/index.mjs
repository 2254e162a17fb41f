// The routes of streams_py. On Jint, which has no file handles, /files fails.
import { createHash } from 'node:crypto';
import fs from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { EventStream, RouteResponse, defineModule } from 'mgrp';

const BLOCK_BYTES = 256 << 10;

/** @param {number} last @param {AbortSignal} signal */
async function* count(last, signal) {
  for (let id = last + 1; ; id++) {
    yield { data: `tick ${id}`, id, event: 'tick' };
    await setTimeout(100, undefined, { signal });
  }
}

export default defineModule({
  options: { folder: { type: 'str', default: '', desc: 'The directory of the files and the uploads' } },

  routes: {
    'GET /hello': { handler: () => 'hello' },
    'POST /echo': {
      handler: ({ body, headers }) =>
        new RouteResponse(body, { headers: { 'x-module-seen': Object.keys(headers).sort().join(' '), 'set-cookie': 'a=b' } }),
    },
    'GET /files/{name}': { handler: ({ params }, mgr) => fs.open(join(mgr.options.folder, params.name)) },
    'GET /generated/{blocks}': {
      *handler({ params, query }) {
        for (let number = 0; number < Number(params.blocks); number++) {
          const block = Buffer.alloc(BLOCK_BYTES);
          block.set(Buffer.from(`${number}`));
          yield block;
        }
        if (query.has('fail')) {
          throw new Error('the generator broke');
        }
      },
    },
    'PUT /uploads/{name}': {
      maxBodyBytes: 2 ** 40,
      async handler({ params, stream }, mgr) {
        const path = join(mgr.options.folder, params.name);
        await fs.appendFile(`${path}.begun`, 'x');
        const hash = createHash('sha256');
        for await (const chunk of stream) {
          hash.update(chunk);
        }
        const digest = hash.digest('hex');
        await fs.writeFile(`${path}.new`, digest);
        await fs.rename(`${path}.new`, `${path}.done`);
        return digest;
      },
    },
    'GET /events': { handler: ({ headers, signal }) => new EventStream(count(Number(headers['last-event-id'] ?? 0), signal)) },
  },
});
