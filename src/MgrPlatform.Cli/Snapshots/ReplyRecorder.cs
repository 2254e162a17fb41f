using System.Text.Json.Nodes;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.DevHost.Replay;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Snapshots;
using MgrPlatform.Snapshots.Privacy;

namespace MgrPlatform.Cli.Snapshots;

/// <summary>Collects the replies that modules get. Each one is filtered before it is kept.</summary>
/// <param name="module">Null for all modules.</param>
internal sealed class ReplyRecorder(CapturedCluster cluster, string? module) : ICommandInterceptor
{
    internal const int MaxRepliesPerCommand = 100;

    private const long MaxCharacters = 64 * SnapshotFormat.Mebibyte;

    private readonly Lock _gate = new();
    private readonly List<RecordedReply> _replies = [];
    private readonly Dictionary<string, int> _counts = [];
    private readonly SortedSet<string> _withheld = new(StringComparer.Ordinal);
    private long _characters;
    private long _dropped;

    public async Task<CommandResult> InterceptAsync(OutgoingCommand command, Func<Task<CommandResult>> send)
    {
        if (command.IsLocal || (module ?? command.Module) != command.Module)
        {
            return await send();
        }

        var (daemon, arguments) = (CommandKey.DaemonOf(command), command.Request.Command.DeepClone().AsObject());
        var result = await send();
        var reply = new RecordedReply(daemon, arguments, result.Code, result.OutputText, result.Status);
        var isText = command.Request.Input.IsEmpty && Utf8.IsValid(result.Output.Span);
        var row = CephCommandTable.Find(command.Target, command.Request.Prefix);
        if (isText && row is not null && new ReplyFilter(cluster, command.MaskSecrets).Apply(reply, row.IsRecordable) is { } filtered)
        {
            Add(filtered);
        }
        else if (result.IsSuccess)
        {
            // The prefix of a failed command may be a whole command line, with its arguments.
            lock (_gate)
            {
                _withheld.Add(command.Request.Prefix);
            }
        }

        return result;
    }

    /// <summary>Returns the snapshot with the replies so far.</summary>
    public ClusterSnapshot AddTo(ClusterSnapshot snapshot)
    {
        lock (_gate)
        {
            List<string> omissions = [.. snapshot.Omissions];
            if (_withheld.Count > 0)
            {
                omissions.Add($"Replies that could hold a secret were left out: {string.Join(", ", _withheld)}.");
            }

            if (_dropped > 0)
            {
                var limits = $"{MaxRepliesPerCommand} per command or {MaxCharacters / SnapshotFormat.Mebibyte} MiB in all";
                omissions.Add($"Replies beyond {limits} were left out: {_dropped}.");
            }

            var markers = _withheld.Select(
                static prefix => new RecordedReply("", new JsonObject { ["prefix"] = prefix }, 0, "", "", Withheld: true));
            return snapshot with { Replies = [.. _replies, .. markers], Omissions = omissions };
        }
    }

    private void Add(RecordedReply reply)
    {
        var key = CommandKey.Of(reply.Daemon, reply.Command);
        var size = key.Length + reply.Output.Length + reply.Status.Length;
        lock (_gate)
        {
            var count = _counts.GetValueOrDefault(key);
            if (count == MaxRepliesPerCommand || _characters + size > MaxCharacters)
            {
                _dropped++;
                return;
            }

            _counts[key] = count + 1;
            _characters += size;
            _replies.Add(reply);
        }
    }
}
