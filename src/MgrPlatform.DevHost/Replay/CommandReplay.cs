using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Snapshots;

namespace MgrPlatform.DevHost.Replay;

/// <summary>
/// Gives modules the replies that a test supplies, and those of a recording until the cluster changes. A cluster's managers share one.
/// </summary>
public sealed class CommandReplay : ICommandInterceptor
{
    internal const string Remedy = "record it with --record, or supply it in the test";

    private readonly IReadOnlyList<RecordedReply>? _recording;
    private readonly ReplayHost _host;
    private readonly RecordingGaps _gaps;
    private readonly DocumentReplay? _documents;
    private readonly ILookup<string, RecordedReply> _recorded;
    private readonly ConcurrentDictionary<string, int> _positions = new(StringComparer.Ordinal);
    private readonly ConcurrentStack<(string? Daemon, string[] Arguments, CommandResult Result)> _supplied = new();

    /// <param name="snapshot">What the cluster was started from, which need not be a recording.</param>
    /// <param name="warn">Is called on any thread when a simulated value replaces a recorded one.</param>
    public CommandReplay(ClusterSnapshot? snapshot, ReplayHost host, Action<string>? warn = null)
    {
        _gaps = new RecordingGaps(snapshot, warn);
        (_recording, _host) = (snapshot?.Replies, host);
        _recorded = (_recording ?? [])
            .Where(static reply => !reply.Withheld)
            .ToLookup(static reply => CommandKey.Of(reply.Daemon, reply.Command));
        if (host == ReplayHost.DevCluster)
        {
            Changes.MarkChanged();
        }
        else if (snapshot?.Replies is not null)
        {
            _documents = new DocumentReplay(snapshot, Changes, _gaps, message => ReplyMissing?.Invoke(message));
        }
    }

    /// <summary>Raised on any thread, with the error message that the module gets.</summary>
    public event Action<string>? ReplyMissing;

    public bool HasRecording => _recording is not null;

    public ClusterChanges Changes { get; } = new();

    public IDocumentInterceptor? Documents => _documents;

    /// <summary>Lets modules read a document, or <c>counters</c>, from the simulated cluster, where the test sets it.</summary>
    public void MarkSupplied(string name) => _documents?.MarkSupplied(name);

    /// <summary>Sets the reply to the commands that have at least these arguments. It takes precedence over earlier ones.</summary>
    /// <param name="daemon">Null for any target.</param>
    public void Supply(string? daemon, JsonObject command, CommandResult result) =>
        _supplied.Push((daemon, [.. CommandKey.ArgumentsOf(command)], result));

    public async Task<CommandResult> InterceptAsync(OutgoingCommand command, Func<Task<CommandResult>> send)
    {
        var seen = command with { FindDocument = name => _documents?.FindServed(name) ?? command.FindDocument(name) };
        var (daemon, request) = (CommandKey.DaemonOf(seen), command.Request);
        if (FindSupplied(daemon, request.Command) is { } supplied)
        {
            return supplied;
        }

        if (command.IsLocal)
        {
            return await send();
        }

        var builtIn = daemon.Length == 0 ? FindBuiltIn(request.Prefix) : null;
        string[] words = [.. request.Prefix.Split(' '), .. request.Command.Select(static argument => $"{argument.Value}")];
        if (_host != ReplayHost.File && builtIn is not null
            && (builtIn.Declaration.Traits.HasFlag(CommandTraits.Write) || Changes.Outdates(words)))
        {
            return await Changes.TrackAsync(words, send);
        }

        if (TakeRecorded(CommandKey.Of(daemon, request.Command)) is { } recorded)
        {
            return new CommandResult(recorded.Code, recorded.Binary ?? Encoding.UTF8.GetBytes(recorded.Output), recorded.Status);
        }

        var isOfSimulatedDaemon = command.Target.Type is "osd" or "mds";
        if (HasRecording && (isOfSimulatedDaemon || (WouldBeInvented(command) && !_gaps.AllowSimulation(request.Prefix))))
        {
            return ReportMissing(daemon, request, CommandResult.Failure(Errno.NotSupported, ""));
        }

        var result = await send();
        var isOfMissingModule = daemon.Length == 0 && builtIn is null;
        return IsUnsupported(result, isOfMissingModule) ? ReportMissing(daemon, request, result) : result;
    }

    private static CommandEntry? FindBuiltIn(string prefix) =>
        CommandCatalog.Monitor.Table.Find(prefix) ?? CommandCatalog.Manager.Table.Find(prefix);

    /// <summary>Recordings of format 1 withheld many harmless replies, and their tests get them from the snapshot's maps.</summary>
    private static bool IsHarmless(OutgoingCommand command) => CephCommandTable.Find(command.Target, command.Request.Prefix)
        ?.IsRecordable(isJson: $"{command.Request.Command["format"]}" is "json" or "json-pretty") == true;

    private static bool IsUnsupported(CommandResult result, bool isOfMissingModule) =>
        -result.Code is Errno.Invalid or Errno.NotSupported
        && (isOfMissingModule
            || result.Status.StartsWith(RecordedDaemonOptions.UnsupportedCommand, StringComparison.Ordinal)
            || result.Status.Contains(SavedCluster.NotAvailable, StringComparison.Ordinal));

    /// <summary>Whether the reply would come from the simulation, and not from the snapshot's maps or the test's changes.</summary>
    private bool WouldBeInvented(OutgoingCommand command) => command.Request.Prefix.Split(' ') switch
    {
        _ when Changes.IsClusterChanged => false,
        ["osd", "blocklist" or "blacklist", ..] or ["osd", "pool", "stats"] => true,
        ["osd" or "pg" or "df" or "fs" or "mds", ..] or ["config", "dump"] => WasWithheld(command) && !IsHarmless(command),

        // A key that was missing is not recorded, and the simulation lacks it too.
        ["config-key", ..] or ["config", "get"] => WasWithheld(command),
        _ => true,
    };

    private bool WasWithheld(OutgoingCommand command) =>
        _recording!.Any(reply => reply.Withheld && $"{reply.Command["prefix"]}" == command.Request.Prefix);

    private CommandResult? FindSupplied(string daemon, JsonObject command) => _supplied
        .FirstOrDefault(reply => (reply.Daemon ?? daemon) == daemon && !reply.Arguments.Except(CommandKey.ArgumentsOf(command)).Any())
        .Result;

    /// <summary>The replies to one command are returned in order, and the last one is repeated.</summary>
    private RecordedReply? TakeRecorded(string key) => _recorded[key].ToList() is { Count: > 0 } replies
        ? replies[_positions.AddOrUpdate(key, 0, (_, position) => Math.Min(position + 1, replies.Count - 1))]
        : null;

    private CommandResult ReportMissing(string daemon, CommandRequest request, CommandResult failure)
    {
        static string From(string daemon) => daemon.Length > 0 ? $" from {daemon}" : "";
        var similar = _recording?
            .Where(reply => $"{reply.Command["prefix"]}" == request.Prefix)
            .MinBy(reply => (reply.Daemon != daemon, !reply.Withheld));
        var advice = similar switch
        {
            null => $"; {Remedy}",
            { Withheld: true } =>
                ": it was left out because it could hold a secret; record it with --keep-reply, or supply it in the test",
            _ => $" with these arguments; the recording has {similar.Command.ToJsonString()}{From(similar.Daemon)}; {Remedy}",
        };
        var message = ControlCharacters.Replace($"no recorded reply to '{request.Prefix}'{From(daemon)}{advice}");
        ReplyMissing?.Invoke(message);
        return failure with { Status = failure.Status.Length > 0 ? $"{message} ({failure.Status.TrimEnd()})" : message };
    }
}
