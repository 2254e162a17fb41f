using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Learns the options of the cluster's Ceph version. A monitor reports all its defaults, and this class requests the description of each
/// option that is new or changed. That takes hundreds of commands, so the result is cached in a file.
/// </summary>
internal sealed partial class OptionLearner(
    RunningOptions options, string folder, Func<string, CancellationToken, Task<CommandResult>> askMonitors, ILogger logger)
{
    private const string FileName = "ceph-options.json";
    private const int MaxOptions = 10_000;

    private readonly BackgroundJob _learning = new("fetching the cluster's option schema", logger);
    private IReadOnlyDictionary<string, string>? _seen;

    public Task Learning => _learning.Completion;

    /// <summary>What was learned before; null when there is nothing that can be read.</summary>
    public static OptionSchema? Recall(string folder)
    {
        try
        {
            var path = Path.Combine(folder, FileName);
            return File.Exists(path) ? OptionSchema.FromDocument(File.ReadAllBytes(path)) : null;
        }
        catch (Exception error) when (IsUnreadable(error))
        {
            return null;
        }
    }

    /// <summary>Called by the term's loop.</summary>
    public void Follow(MonMap? map, DaemonStateIndex daemons, CancellationToken cancellationToken)
    {
        if (map is { MinMonRelease: > Release.Pacific } && _learning.IsIdle
            && map.Ranks.Select(name => daemons.DefaultsOf(new DaemonKey("mon", name))).MaxBy(static known => known.Count)
                is { Count: > 0 and < MaxOptions } defaults
            && !ReferenceEquals(defaults, _seen))
        {
            _seen = defaults;
            _learning.Start(() => Task.Run(() => LearnAsync(defaults, cancellationToken), CancellationToken.None));
        }
    }

    private static bool IsUnreadable(Exception error) => error
        is IOException or UnauthorizedAccessException or JsonException or KeyNotFoundException or InvalidOperationException
        or ArgumentException;

    private static bool HasDefault(OptionSchema schema, string name, string value) =>
        schema.Find(name) is { } option && schema.Defaults[name] == OptionSchema.NormalDefault(option, value);

    private async Task LearnAsync(IReadOnlyDictionary<string, string> defaults, CancellationToken cancellationToken)
    {
        try
        {
            var known = options.Current.Schema;
            var declared = JsonElement.Parse(known.Document.Span).GetProperty("options").EnumerateArray()
                .ToDictionary(static option => option.GetProperty("name").GetString()!);
            foreach (var (name, value) in defaults)
            {
                if (!HasDefault(known, name, value)
                    && await askMonitors(
                        new JsonObject { ["prefix"] = "config help", ["key"] = name, ["format"] = "json" }.ToJsonString(),
                        cancellationToken) is { IsSuccess: true } reply)
                {
                    declared[name] = JsonElement.Parse(reply.Output.Span);
                }
            }

            var document = JsonBytes.Write(json =>
            {
                json.WriteStartObject();
                json.WriteStartArray("options");
                foreach (var name in defaults.Keys.Where(declared.ContainsKey).Order(StringComparer.Ordinal))
                {
                    declared[name].WriteTo(json);
                }

                json.WriteEndArray();
                json.WriteEndObject();
            });
            options.SetSchema(OptionSchema.FromDocument(document.ToArray()));
            await File.WriteAllBytesAsync(Path.Combine(folder, FileName), document, cancellationToken); // A torn file is refetched.
        }
        catch (Exception error) when (IsUnreadable(error))
        {
            NotLearned(logger, error.Message);
        }
    }

    [LoggerMessage(
        EventId = 3320,
        Level = LogLevel.Warning,
        Message = "Cannot update the cached option schema of the cluster's Ceph release: {Reason}")]
    private static partial void NotLearned(ILogger logger, string reason);
}
