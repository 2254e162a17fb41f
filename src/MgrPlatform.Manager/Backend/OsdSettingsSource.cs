using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Placement;
using MgrPlatform.PluginSdk;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Backend;

/// <summary>Reads other daemons' options from the monitors, which send a daemon only its own, and from reports. Thread-safe.</summary>
internal sealed class OsdSettingsSource(ICommandSender sender, ClusterState state, DaemonStateIndex daemons, TimeProvider time)
{
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(2);

    private volatile Database? _database;

    /// <summary>Null until the monitors have replied once.</summary>
    public OsdSettings? Current => _database is { } database ? Combine(database, []) : null;

    /// <summary>Keeps the last reply if the monitors do not reply in time.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken) =>
        _database = await ReadDatabaseAsync(_database is null ? LongTimeout : ShortTimeout, cancellationToken) ?? _database;

    /// <summary>Never uses an earlier reply. The problem is the reason why the database is unknown.</summary>
    /// <param name="wanted">The daemons whose reports are fetched if this program does not have them.</param>
    /// <exception cref="ModuleCallException">The monitors did not respond.</exception>
    public async Task<(OsdSettings Settings, string? Problem)> ReadAsync(
        IEnumerable<EntityName> wanted, CancellationToken cancellationToken)
    {
        var asked = wanted.Where(daemon => state.MgrMap is { Available: true } && daemons.ConfigOf(KeyOf(daemon)) is null).ToList();
        var reading = ReadDatabaseAsync(LongTimeout, cancellationToken);
        var reports = await Task.WhenAll(asked.Select(daemon => FetchReportAsync(daemon, cancellationToken)));
        var database = await reading ?? throw new ModuleCallException(
            -Errno.TimedOut, "the monitors did not respond to 'config dump', so the cluster's data may be stale");
        return (Combine(database, asked.Zip(reports).ToDictionary()), database.Problem);
    }

    /// <summary>Reads the JSON of <c>config dump</c>.</summary>
    public static SnapshotOption[] ParseOptions(ReadOnlyMemory<byte> reply) =>
    [
        .. JsonElement.Parse(reply.Span).EnumerateArray()
            .Select(static row => new SnapshotOption(Text(row, "section"), Text(row, "mask"), Text(row, "name"), Text(row, "value"))),
    ];

    private static DaemonKey KeyOf(EntityName daemon) => new(daemon.Type.ToName(), daemon.Id);

    private static string Text(JsonElement row, string name) => row.TryGetProperty(name, out var value) ? value.ToString() : "";

    private OsdSettings Combine(Database database, Dictionary<EntityName, DaemonConfig?> fetched)
    {
        var facts = new ConcurrentDictionary<EntityName, DaemonFacts>();
        var releases = new ConcurrentDictionary<string, Release?>();
        return new OsdSettings(database.Entries, state.Config, daemon => facts.GetOrAdd(daemon, Describe))
        {
            Leader = FindLeader(),
            OsdSample = [.. fetched.Where(static pair => pair.Key.Type == EntityType.Osd)
                .Select(static pair => pair.Value).OfType<DaemonConfig>()],
        };

        DaemonFacts Describe(EntityName daemon)
        {
            var key = KeyOf(daemon);
            var metadata = daemons.Find(key)?.Metadata;
            return new DaemonFacts(
                daemons.ConfigOf(key) ?? fetched.GetValueOrDefault(daemon),
                daemons.DefaultsOf(key),
                releases.GetOrAdd(metadata?.GetValueOrDefault("ceph_version") ?? "", static text => CephBuild.Parse(text)?.Release),
                metadata?.GetValueOrDefault("hostname"));
        }
    }

    /// <summary>The lowest rank in the quorum leads. If the quorum is unknown, all monitors are assumed to be in it.</summary>
    private string FindLeader()
    {
        if (state.MonMap is not { } map)
        {
            return "";
        }

        var quorum = state.MonStatus is { Length: > 0 } status ? JsonNode.Parse(status)?["quorum"] as JsonArray : null;
        var members = map.Ranks.Where((_, rank) => quorum is not { Count: > 0 } || quorum.Any(member => (int?)member == rank));
        return members.Except([.. map.DisallowedLeaders, map.Tiebreaker]).FirstOrDefault("");
    }

    /// <returns>Null for a failure that may pass.</returns>
    private async Task<Database?> ReadDatabaseAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        // A replica of a report has a database, but not that of the source.
        var source = JsonElement.Parse(state.FindDocument("data_source")!.Json.Span);
        var absence = Text(source, "known_options") == "none" ? $"the {Text(source, "kind")} has no options" : null;
        if (await SendAsync("mon", new JsonObject { ["prefix"] = "config dump" }, timeout, cancellationToken) is not { } result)
        {
            return null;
        }

        if (!result.IsSuccess)
        {
            var isPermanent = -result.Code is Errno.NotSupported or Errno.AccessDenied or Errno.PermissionDenied;
            return isPermanent ? new Database(null, absence ?? $"'config dump' failed: {result.Status}") : null;
        }

        return new Database(ParseOptions(result.Output), absence);
    }

    private async Task<DaemonConfig?> FetchReportAsync(EntityName daemon, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "config show", ["who"] = daemon.ToString() };
        if (await SendAsync("mgr", command, ShortTimeout, cancellationToken) is not { IsSuccess: true, Output.Length: > 0 } result)
        {
            return null;
        }

        Dictionary<string, OrderedDictionary<int, string>> values = [];
        foreach (var row in JsonElement.Parse(result.Output.Span).EnumerateArray())
        {
            // All local sources override the database, so they share the level of ceph.conf.
            var level = Text(row, "source") switch { "default" => 0, "mon" => 1, _ => 2 };
            values[Text(row, "name")] = new() { [level] = Text(row, "value") };
        }

        return new DaemonConfig(values, new Dictionary<string, string>());
    }

    /// <returns>Null after the timeout.</returns>
    private async Task<CommandResult?> SendAsync(string target, JsonObject command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        command["format"] = "json";
        try
        {
            return await sender.SendAsync(new CommandTarget(target, ""), command, default, either.Token).WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private sealed record Database(SnapshotOption[]? Entries, string? Problem);
}
