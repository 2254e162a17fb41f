using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>
/// What modules report to the cluster: progress and service URIs. A run's reports are withdrawn when it ends,
/// because the next run does not know them. Reports that a later run has made meanwhile are kept. Thread-safe.
/// </summary>
internal sealed class RunReports(IModuleBackend backend)
{
    private const int MaxProgressEvents = 16_384;
    private const int MaxProgressBytes = 4096 << 10;
    private const int MaxServices = 8;

    private static readonly string ProgressLimit = $"{MaxProgressEvents} progress events with {MaxProgressBytes >> 10} KiB of text";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string Module, int Run, string? Uri)> _uris = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ProgressOwner> _progress = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (int Events, int Bytes)> _progressTotals = new(StringComparer.Ordinal);
    private readonly HashSet<string> _progressExcess = new(StringComparer.Ordinal);

    public RunQueries Queries { get; } = new(backend);

    /// <summary>The limits that currently keep a part of the module's reports from being shown.</summary>
    public List<string> ExceededLimitsOf(string module)
    {
        lock (_lock)
        {
            return _progressExcess.Contains(module) ? [ProgressLimit] : [];
        }
    }

    public void SetUri(string module, int run, string name, string? uri)
    {
        lock (_lock)
        {
            var isRefused = _uris.TryGetValue(name, out var teller)
                ? teller.Module != module
                : _uris.Values.Count(other => other.Module == module) >= MaxServices;
            if (isRefused && name != module)
            {
                throw new ModuleCallException(
                    -Errno.Exists, $"'{name}' belongs to another module, or this module has {MaxServices} services already");
            }

            _uris[name] = (module, run, uri);
            backend.SetServiceUri(name, uri);
        }
    }

    /// <summary>The URI that a module has announced under its own name, or null.</summary>
    public string? FindUri(string module)
    {
        lock (_lock)
        {
            return _uris.TryGetValue(module, out var service) && service.Module == module ? service.Uri : null;
        }
    }

    /// <exception cref="ModuleCallException">The event is another module's, or there are too many.</exception>
    public void UpdateProgress(int run, ProgressEvent progress)
    {
        lock (_lock)
        {
            if (IsOfAnother(progress.Owner, progress.Id))
            {
                throw new ModuleCallException(-Errno.Exists, $"another module has a progress event '{progress.Id}'; choose another id");
            }

            var bytes = Encoding.UTF8.GetByteCount(progress.Id) + Encoding.UTF8.GetByteCount(progress.Message);
            var (events, totalBytes) = _progressTotals.GetValueOrDefault(progress.Owner);
            var replaced = _progress.GetValueOrDefault(progress.Id);
            (events, totalBytes) = (events + (replaced is null ? 1 : 0), totalBytes + bytes - (replaced?.Bytes ?? 0));
            if (events > MaxProgressEvents || totalBytes > MaxProgressBytes)
            {
                _progressExcess.Add(progress.Owner);
                throw new ModuleCallException(
                    -Errno.TryAgain, $"module '{progress.Owner}' has reached its limit of {ProgressLimit}; complete some");
            }

            _progressTotals[progress.Owner] = (events, totalBytes);
            _progress[progress.Id] = new ProgressOwner(progress.Owner, run, bytes);
            backend.UpdateProgress(progress);
        }
    }

    /// <summary>Does nothing to an event of another module.</summary>
    public void CompleteProgress(string module, string id)
    {
        lock (_lock)
        {
            if (!IsOfAnother(module, id))
            {
                RemoveProgress(id);
                _progressExcess.Remove(module);
                backend.CompleteProgress(id);
            }
        }
    }

    public void ClearProgress(string module)
    {
        lock (_lock)
        {
            Complete(teller => teller.Module == module);
            backend.ClearProgress(module);
        }
    }

    /// <summary>The run is not there any more to take it back itself.</summary>
    public void Forget(string module, int run)
    {
        Queries.Remove(module, run, null);
        lock (_lock)
        {
            Complete(teller => teller.Module == module && teller.Run == run);
            foreach (var (name, _) in _uris.Where(entry => entry.Value.Module == module && entry.Value.Run == run).ToList())
            {
                _uris.Remove(name);
                backend.SetServiceUri(name, null);
            }
        }
    }

    /// <summary>The ids are the cluster's: one module must not overwrite or end what another shows.</summary>
    private bool IsOfAnother(string module, string id) => _progress.TryGetValue(id, out var teller) && teller.Module != module;

    private void Complete(Func<ProgressOwner, bool> isMeant)
    {
        foreach (var (id, owner) in _progress.Where(entry => isMeant(entry.Value)).ToList())
        {
            RemoveProgress(id);
            _progressExcess.Remove(owner.Module);
            backend.CompleteProgress(id);
        }
    }

    private void RemoveProgress(string id)
    {
        if (_progress.Remove(id, out var removed))
        {
            var (events, bytes) = _progressTotals[removed.Module];
            _progressTotals[removed.Module] = (events - 1, bytes - removed.Bytes);
        }
    }

    private sealed record ProgressOwner(string Module, int Run, int Bytes);
}
