using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>
/// Tracks which run owns each performance query. Only that run reads it, and it is removed when the run exits. Thread-safe.
/// </summary>
internal sealed class RunQueries(IModuleBackend backend)
{
    // Every operation of every OSD is matched against each of them.
    private const int MaxPerRun = 128;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, (string Module, int Run)> _owners = [];

    private IPerfQueries Queries =>
        backend.PerfQueries ?? throw new ModuleCallException(-Errno.NotSupported, "performance queries need the active manager");

    public long Add(string module, int run, PerfQuery query)
    {
        lock (_lock)
        {
            if (_owners.Values.Count(owner => owner == (module, run)) >= MaxPerRun)
            {
                throw new ModuleCallException(-Errno.TryAgain, $"module '{module}' has {MaxPerRun} queries already; remove some");
            }

            var id = Queries.Add(query);
            _owners[id] = (module, run);
            return id;
        }
    }

    public PerfQueryResult Take(string module, int run, long id)
    {
        lock (_lock)
        {
            return (_owners.GetValueOrDefault(id) == (module, run) ? Queries.Take(id) : null)
                ?? throw new ModuleCallException(-Errno.NotFound, $"module '{module}' has no query {id}");
        }
    }

    /// <param name="id">Null for all that the run has.</param>
    public void Remove(string module, int run, long? id)
    {
        lock (_lock)
        {
            foreach (var (own, _) in _owners.Where(query => query.Value == (module, run) && (id is null || query.Key == id)).ToList())
            {
                _owners.Remove(own);
                Queries.Remove(own);
            }
        }
    }
}
