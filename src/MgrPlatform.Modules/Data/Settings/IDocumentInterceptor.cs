using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>Records or replaces the cluster data that modules read, once the manifest has allowed the read. Thread-safe.</summary>
public interface IDocumentInterceptor
{
    /// <param name="find">Returns the backend's document, or throws the same exception.</param>
    /// <exception cref="Commands.CommandException">The module's read fails.</exception>
    Task<Document?> InterceptAsync(DocumentRead read, Func<Task<Document?>> find);

    /// <summary>The daemons that replace those of the backend, or null.</summary>
    /// <param name="data"><c>counters</c>, <c>metadata</c>, <c>servers</c> or <c>daemon_status</c>.</param>
    /// <exception cref="Commands.CommandException">The module's read fails.</exception>
    IReadOnlyCollection<DaemonState>? FindDaemons(string data) => null;

    /// <summary>The backend's number for an OSD map epoch that a module has read; 0 for the newest.</summary>
    long TranslateEpoch(long epoch) => epoch;
}
