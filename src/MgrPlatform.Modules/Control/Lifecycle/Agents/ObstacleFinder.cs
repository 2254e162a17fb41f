using System.Text.Json;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// Looks for a fault around a module that has just failed. The host cannot tell from a module's exception what has caused it, so any
/// such fault excuses the failure. A module that is itself broken fails again afterwards, and that failure counts.
/// </summary>
internal sealed class ObstacleFinder(HostEnvironment env)
{
    private const int ReadOnlyFileSystem = 30;

    private static readonly Obstacle SlowLoad =
        new("its load keeps timing out, so it may be waiting for the storage or another service", IsSuspected: true);

    private static readonly string[] StorageChecks =
        ["PG_AVAILABILITY", "OSD_ROOT_DOWN", "OSD_FULL", "POOL_FULL", "MDS_ALL_DOWN", "FS_DEGRADED"];

    public static Obstacle NoMonitors { get; } = new("the monitors cannot be reached");

    /// <summary>Null for other errors, which may be about the module's own files.</summary>
    public static Obstacle? OfDiskError(Exception error) => error switch
    {
        _ when Posix.IsDiskFull(error) => new Obstacle("the manager's disk is full", IsDisk: true),
        IOException { HResult: ReadOnlyFileSystem } => new Obstacle("the manager's disk is read-only", IsDisk: true),
        _ => null,
    };

    /// <param name="usesStorage">The run has connected to the cluster with librados.</param>
    public Obstacle? Find(ModuleInput.Failure failure, Plugin plugin, bool usesStorage)
    {
        if (!env.Files.Exists(plugin))
        {
            return new Obstacle($"its directory {plugin.Folder} is missing");
        }

        if (!env.Backend.HasMonitorSession)
        {
            return NoMonitors;
        }

        return (usesStorage ? FindInStorage() : null)
            ?? FindOnDisk()
            ?? (failure is ModuleInput.RunNotStarted { IsTimeout: true } ? SlowLoad : null);
    }

    public Obstacle? FindOnDisk()
    {
        try
        {
            env.Files.ProbeWrite(env.Options.StateDirectory);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return OfDiskError(error) ?? new Obstacle($"the manager cannot write to {env.Options.StateDirectory}", IsDisk: true);
        }
    }

    private static bool BlocksIo(JsonProperty check) => StorageChecks.Contains(check.Name)
        || (check.Name == "OSDMAP_FLAGS" && check.Value.GetRawText().Contains("pause", StringComparison.Ordinal));

    private static string NameOf(JsonProperty check) => check.Name == "OSDMAP_FLAGS" ? "the OSDs are paused" : check.Name;

    private Obstacle? FindInStorage()
    {
        if (env.Backend.FindDocument("health") is not { } document)
        {
            return null;
        }

        try
        {
            var health = JsonElement.Parse(JsonElement.Parse(document.Json.Span).GetProperty("json").GetString() ?? "");
            var codes = health.GetProperty("checks").EnumerateObject().Where(BlocksIo).Select(NameOf).ToList();
            return codes.Count == 0 ? null : new Obstacle($"the storage is unavailable ({string.Join(", ", codes)})");
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null; // A dev cluster can replace the document with any JSON.
        }
    }
}
