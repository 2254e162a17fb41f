using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.DevHost.Replay;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Snapshots;
using MgrPlatform.Snapshots.Privacy;

namespace MgrPlatform.Cli.Snapshots;

/// <summary>Collects the replies and documents that modules get. Each one is filtered before it is kept.</summary>
/// <param name="module">Null for all modules.</param>
/// <param name="chosen">The command prefixes and document names of <c>--keep-reply</c>.</param>
internal sealed class ReplyRecorder(CapturedCluster cluster, string? module, params string[] chosen)
    : ICommandInterceptor, IDocumentInterceptor
{
    private readonly Lock _gate = new();
    private readonly RecordingLimits _limits = new();
    private readonly List<RecordedReply> _replies = [];
    private readonly List<RecordedDocument> _documents = [];
    private readonly Dictionary<string, (long Version, int Index)> _latest = [];
    private readonly HashSet<string> _withheldReplies = [];
    private readonly HashSet<string> _withheldDocuments = [];
    private readonly HashSet<string> _shortened = [];
    private readonly HashSet<string> _kept = [];

    public IDocumentInterceptor Documents => this;

    public async Task<CommandResult> InterceptAsync(OutgoingCommand command, Func<Task<CommandResult>> send)
    {
        if (command.IsLocal || (module ?? command.Module) != command.Module)
        {
            return await send();
        }

        var (daemon, arguments) = (CommandKey.DaemonOf(command), command.Request.Command.DeepClone().AsObject());
        var result = await send();
        lock (_gate)
        {
            Add(command, new RecordedReply(daemon, arguments, result.Code, "", result.Status), result.Output);
        }

        return result;
    }

    public async Task<Document?> InterceptAsync(DocumentRead read, Func<Task<Document?>> find)
    {
        if ((module ?? read.Module) != read.Module)
        {
            return await find();
        }

        try
        {
            var document = await find();
            if (document is not null)
            {
                var size = document.IsStreamed ? RecordingLimits.MaxCharacters : document.Json.Length;
                Add(read, document.Version, size, () => new(read.Name, 0, Encoding.UTF8.GetString(document.Json.Span)));
            }

            return document;
        }
        catch (CommandException error)
        {
            Add(read, -error.Errno, error.Message.Length, () => new(read.Name, -error.Errno, error.Message));
            throw;
        }
    }

    /// <summary>Returns the snapshot with the replies and documents so far.</summary>
    public ClusterSnapshot AddTo(ClusterSnapshot snapshot)
    {
        static string? Describe(string text, IEnumerable<string> names) =>
            string.Join(", ", names.Order(StringComparer.Ordinal)) is { Length: > 0 } list ? $"{text}: {list}." : null;
        lock (_gate)
        {
            string?[] omissions =
            [
                Describe("Replies that could hold a secret were left out", _withheldReplies.Union(_withheldDocuments)),
                Describe("Parts that could hold a secret were removed from", _shortened),
                Describe("These replies may hold secrets, because --keep-reply named them", chosen.Intersect(_kept)),
                Describe("Nothing was recorded for these values of --keep-reply", chosen.Except(_kept)),
                _limits.Omission,
            ];
            var markers = _withheldReplies.Select(
                static prefix => new RecordedReply("", new JsonObject { ["prefix"] = prefix }, 0, "", "", Withheld: true));
            return snapshot with
            {
                Replies = [.. _replies, .. markers],
                RecordedDocuments = [.. _documents],
                Omissions = [.. snapshot.Omissions, .. omissions.OfType<string>()],
            };
        }
    }

    private void Add(OutgoingCommand command, RecordedReply reply, ReadOnlyMemory<byte> output)
    {
        var prefix = command.Request.Prefix;
        var row = CephCommandTable.Find(command.Target, prefix);
        var (isChosen, isBinary) = (chosen.Contains(prefix), row?.IsRecordedAsBinary == true);
        var isAllowed = isChosen || row?.IsRecordable(isJson: true) == true;
        if (isAllowed && command.Request.Input.IsEmpty && (isBinary || Utf8.IsValid(output.Span)))
        {
            // The limits apply first, because filtering takes many times the reply's size.
            if (!_limits.TryReserve(CommandKey.Of(reply.Daemon, reply.Command), output.Length + reply.Status.Length))
            {
                return;
            }

            reply = isBinary ? reply with { Binary = output.ToArray() } : reply with { Output = Encoding.UTF8.GetString(output.Span) };
            var filter = new ReplyFilter(cluster, command.MaskSecrets, isChosen);
            if (filter.Apply(reply, isJson => row?.IsRecordable(isJson) == true) is { } filtered)
            {
                _replies.Add(filtered);
                NoteKept(prefix, isWhole: filtered == reply);
                return;
            }
        }

        // The prefix of a failed command may be a whole command line, with its arguments.
        if (reply.Code == 0)
        {
            _withheldReplies.Add(prefix);
        }
    }

    /// <param name="version">For a failed read, its negative errno value.</param>
    private void Add(DocumentRead read, long version, long size, Func<RecordedDocument> serialize)
    {
        lock (_gate)
        {
            if (_latest.TryGetValue(read.Name, out var latest) && latest.Version == version)
            {
                var repeated = _documents[latest.Index];
                _documents[latest.Index] = repeated with { Reads = int.CreateSaturating(repeated.Reads + 1L) };
                return;
            }

            if (!_limits.TryReserve(read.Name, size))
            {
                return;
            }

            var (name, document) = (read.Name.Split(' ')[0], serialize());
            if (new ReplyFilter(cluster, read.MaskSecrets, chosen.Contains(name)).Apply(document) is not { } filtered)
            {
                _withheldDocuments.Add(name);
                return;
            }

            _latest[read.Name] = (version, _documents.Count);
            _documents.Add(filtered);
            NoteKept(name, isWhole: filtered == document || name == "data_source");
        }
    }

    private void NoteKept(string name, bool isWhole)
    {
        _kept.Add(name);
        if (!isWhole)
        {
            _shortened.Add(name);
        }
    }
}
