// Routes that do no work of their own. See ../../Routes/routes.py.
import { randomBytes } from 'node:crypto';
import { defineModule } from 'mgrp';

const file = randomBytes(1 << 20);

export default defineModule({
  routes: {
    'GET /items/{id}': { handler: (request) => ({ name: request.params.id, size: 1024 }) },
    'POST /items': { handler: (request) => request.json() },
    'GET /file': { handler: () => file },
    'GET /stream': {
      async* handler() {
        for (let part = 0; part < 4096; part++) {
          yield file.subarray(0, 256 << 10);
        }
      },
    },
    'PUT /stream': {
      maxBodyBytes: 1 << 30,
      async handler({ stream }) {
        let total = 0;
        for await (const chunk of stream) {
          total += chunk.length;
        }
        return total;
      },
    },
  },
});
