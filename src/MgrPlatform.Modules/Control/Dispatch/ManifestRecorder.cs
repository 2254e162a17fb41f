using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>
/// Keeps the <see cref="ManifestRecord"/> of each running Python module current. Others cannot load without a manifest.
/// It also stores the <see cref="JsonFormRecord"/> of .NET modules.
/// </summary>
internal sealed class ManifestRecorder(HostEnvironment env, ModuleDirectory modules, HostSignals signals) : IHostFeature
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>Earlier releases stored these keys. Nothing reads them, but <c>module purge</c> deletes them.</summary>
    private static readonly RecordSet<string> KeptLevels =
        new("mgr/.kept-levels/", static text => new Stored<string>(text), static text => text) { Fallback = "", IsPurged = true };

    private Task _writing = Task.CompletedTask;
    private TimeSpan _writtenAt;

    public void Register(FeatureRegistry registry)
    {
        registry.Records.Add(ManifestRecord.Records);
        registry.Records.Add(JsonFormRecord.Records);
        registry.Records.Add(KeptLevels);
        registry.Records.Add(StoreVersionRecord.Records);
        registry.AddStep("manifests", Record);
        registry.BeforeDrain.Add(() => _writing);
    }

    private void Record()
    {
        if (!_writing.IsCompleted || (_writing.Exception is not null && env.Clock() - _writtenAt < RetryDelay))
        {
            return;
        }

        List<Task> writes = [];
        foreach (var agent in modules.All)
        {
            var running = agent.Current?.Plugin;
            if (JsonFormRecord.FindMissing(running ?? agent.Plugin, running is not null, env.Backend.Store) is { } form)
            {
                writes.Add(WriteAsync(JsonFormRecord.Records, agent.Name, form));
            }

            if (running is not { Manifest.Language: PluginLanguage.Python } plugin
                || Posix.IsWithin(plugin.Folder, env.Options.PackageDirectory))
            {
                continue;
            }

            var stored = ManifestRecord.Records.Find(env.Backend.Store, agent.Name);
            var wanted = plugin.IsCephPlugin ? null : new ManifestRecord(ManifestRecord.CurrentFormat, plugin.Folder);
            if (!stored.IsNewer && (stored.Value != wanted || stored.Problem is not null))
            {
                writes.Add(WriteAsync(ManifestRecord.Records, agent.Name, wanted));
            }
        }

        _writing = Task.WhenAll(writes);
        _writtenAt = env.Clock();
    }

    // A sidecar's store writes a file, which the host's loop must not wait for.
    private Task WriteAsync<T>(RecordSet<T> records, string module, T? record)
        where T : class => Task.Run(() => records.PutAsync(env.Backend, module, record, signals.Stopping));
}
