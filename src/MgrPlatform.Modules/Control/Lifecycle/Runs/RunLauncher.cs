using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>What the starts of all runs share: the runtimes, the limits on parallel starts, and the <c>initialize</c> request.</summary>
#pragma warning disable CA1001 // An upgrade can outlive its term. Disposing the semaphore would leave it waiting there forever.
internal sealed class RunLauncher(HostEnvironment env, FeatureRegistry features, Func<RunnerStart, IRuntime> runtimeFor)
#pragma warning restore CA1001
{
    private const int InitializeReserve = 8192; // For the members after 'store'.

    public StartSlots Slots { get; } = new(env.Options.ParallelStarts, env.Time);

    /// <summary>Runs that only describe a module have one number, and with it one socket.</summary>
    public SemaphoreSlim DescribeGate { get; } = new(1);

    /// <exception cref="RunnerStartException">The module would have to guess the form of its stored values.</exception>
    public void RequireJsonForm(Plugin plugin)
    {
        if (plugin.Language == PluginLanguage.DotNet && JsonFormRecord.Records.FindProblem(env.Backend.Store, plugin.Name) is { } problem)
        {
            throw new RunnerStartException($"the form of its stored values is unknown, because {problem}; {JsonFormRecord.Remedy}");
        }
    }

    public IRuntime RuntimeFor(RunnerStart start) => runtimeFor(start);

    /// <summary>Why code that may well load must not start now; null if it may.</summary>
    public string? FindVeto(Plugin plugin)
    {
        var store = env.Backend.Store;
        var data = new StoredData(store, plugin.Name);
        return features.FindPackageVeto(plugin)
            ?? OutdatedCode.FindRefusal(plugin)
            ?? PendingChange.FindConflict(store, plugin)
            ?? TransactionRecord.FindProblem(store, plugin.Name)
            ?? StoreVersionRecord.FindConflict(store, plugin)
            ?? (data.NeedsCopy(plugin) && data.FindSizeProblem(env.Options.MaxStoreCopyBytes) is { } problem
                ? $"{problem}; to migrate it without a copy, run 'ceph module reload {plugin.Name} --no-data-copy'"
                : null);
    }

    /// <summary>Writes the params of <c>initialize</c> (plugin-sdk/protocol, 3.1).</summary>
    /// <returns>The stored pairs that must follow as notifications.</returns>
    public IEnumerable<KeyValuePair<string, string>> WriteInitialize(
        Utf8JsonWriter writer, RunnerStart start, IRunner runner, RunPurpose purpose, KeySnapshot options, KeySnapshot store)
    {
        var plugin = start.Plugin;
        var identity = env.Backend.Identity;
        writer.WriteNumber("protocol", 1);
        writer.WriteString("module", plugin.Name);
        writer.WriteString("path", start.Folder);
        writer.WriteString("entry", (runner as ChildRunner)?.Entry);
        writer.WriteNull("class");
        writer.WriteBoolean("describe", purpose == RunPurpose.Describe);
        writer.WriteBoolean("standby", purpose == RunPurpose.Standby);
        writer.WriteString("mgr_id", identity.ManagerId);
        writer.WriteString("fsid", identity.Fsid);
        writer.WriteString("ceph_version", identity.CephVersion);
        writer.WriteString("release", identity.Release);
        writer.WritePropertyName("options");
        WritePairs(writer, options, StoreKey.PrefixOf(plugin.Name));
        NormalizedOptions.Write(writer, options.Below(StoreKey.PrefixOf(plugin.Name)));
        WriteBehavior(writer, plugin);
        var remaining = WriteStore(writer, plugin, runner, store);
        writer.WriteString("documents", plugin.IsCephPlugin ? "private" : "shared");
        if (runner is ChildRunner { MessageFolder: { } messages })
        {
            writer.WriteString("message_dir", messages);
        }

        var connection = env.Options.Connection;
        writer.WriteStartObject("limits");
        writer.WriteNumber("message_bytes", connection.MessageBytes);
        writer.WriteNumber("reply_bytes", (runner.SendsLargeMessages ? connection.FileBytes : connection.MessageBytes) - (64 * 1024));
        writer.WriteNumber("concurrency", plugin.Limits.Concurrency);
        writer.WriteNumber("metric_series", plugin.Limits.MetricSeries);
        writer.WriteEndObject();
        writer.WriteString("data_dir", env.Files.EnsureDataFolder(env.Options.DataFolderOf(plugin.Name)));
        return remaining;
    }

    private void WriteBehavior(Utf8JsonWriter writer, Plugin plugin)
    {
        if (plugin.IsCephPlugin)
        {
            writer.WriteBoolean("for_ceph_mgr", true);
        }

        if (JsonFormRecord.Records.Find(env.Backend.Store, plugin.Name).Value is { } record)
        {
            writer.WriteString("stored_json", record.StoredJson);
        }
    }

    /// <summary>A store can be longer than a line. A runner that takes no large messages then gets it in notifications.</summary>
    private IEnumerable<KeyValuePair<string, string>> WriteStore(Utf8JsonWriter writer, Plugin plugin, IRunner runner, KeySnapshot store)
    {
        var prefix = StoreKey.PrefixOf(plugin.Name);
        if (runner.TakesLargeMessages)
        {
            writer.WritePropertyName("store");
            WritePairs(writer, store, prefix);
            return [];
        }

        var json = JsonBytes.Write(pairs => WritePairs(pairs, store, prefix));
        var room = env.Options.Connection.MessageBytes - writer.BytesCommitted - writer.BytesPending - InitializeReserve;
        var isIncluded = json.Length <= room;
        writer.WritePropertyName("store");
        writer.WriteRawValue(isIncluded ? json.Span : "{}"u8, skipInputValidation: true);
        return isIncluded ? [] : store.Below(prefix);
    }

    private static void WritePairs(Utf8JsonWriter writer, KeySnapshot pairs, string prefix)
    {
        writer.WriteStartObject();
        foreach (var (key, value) in pairs.Below(prefix))
        {
            writer.WriteString(key, value);
        }

        writer.WriteEndObject();
    }
}
