// The module that runs the corpus on the engine under test.
import { defineModule } from 'mgrp';
import { runProgram, writePrograms } from './programs.mjs';

export default defineModule({
  commands: {
    'corpus write': (_, mgr) => writePrograms(mgr.dataDir).join(),
    'corpus run name=program,type=CephString': ({ program }, mgr) => runProgram(`${mgr.dataDir}/${program}/main.ts`),
  },
});
