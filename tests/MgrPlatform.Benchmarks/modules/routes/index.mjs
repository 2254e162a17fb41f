// Routes that do no work of their own. See ../../Routes/routes.py.
import { randomBytes } from 'node:crypto';
import { defineModule } from 'mgrp';

const file = randomBytes(1 << 20);

export default defineModule({
  routes: {
    'GET /items/{id}': { handler: (request) => ({ name: request.params.id, size: 1024 }) },
    'POST /items': { handler: (request) => request.json() },
    'GET /file': { handler: () => file },
  },
});
