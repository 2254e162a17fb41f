exports.twice = (value) => value * 2;
exports.names = Object.keys(require('./plugin.json')).slice(0, 2);
