'use strict';

// In the place of the SDK's, which needs a worker: SocketBinding ends an engine whose host has gone.
exports.startWatchdog = () => {};
