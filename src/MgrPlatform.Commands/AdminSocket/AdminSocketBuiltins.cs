using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>The commands that every Ceph daemon has, on its admin socket and through <c>tell</c>.</summary>
/// <param name="cephVersion">As Ceph prints it: <c>ceph version 16.2.15 (618f…) pacific (stable)</c>.</param>
/// <param name="table">Returns the daemon's other commands.</param>
public sealed class AdminSocketBuiltins(Func<string> cephVersion, Func<CommandTable> table)
{
    private const string ProtocolVersion = "2";

    private CephBuild? Build => CephBuild.Parse(cephVersion());

    private string Commit => cephVersion().Split('(', ')').ElementAtOrDefault(1) ?? "";

    /// <returns>The reply, or null when the command is not built in.</returns>
    public CommandResult? TryReply(CommandRequest request) => request.Prefix switch
    {
        "0" => CommandResult.Success(ProtocolVersion),
        "version" => Write(request, new JsonObject
        {
            ["version"] = Build?.ShortVersion, ["release"] = Build?.ReleaseName, ["release_type"] = Build?.ReleaseType,
        }),
        "git_version" => Write(request, new JsonObject { ["git_version"] = Commit }),
        "help" => Write(request, Help()),
        CommandDescriptions.Prefix => Write(request, CommandDescriptions.ToJson(All())),
        _ => null,
    };

    /// <summary>Replaces the old names under which collectd and Telegraf ask for counters.</summary>
    internal static CommandRequest ResolveAlias(CommandRequest request)
    {
        var prefix = request.Prefix switch
        {
            "1" or "perfcounters_dump" => "perf dump",
            "2" or "perfcounters_schema" => "perf schema",
            _ => null,
        };
        if (prefix is null)
        {
            return request;
        }

        var command = request.Command.DeepClone().AsObject();
        command["prefix"] = prefix;
        return request with { Command = command };
    }

    // A built-in command that the daemon also declares is listed once, with the daemon's declaration, but is handled here.
    private CommandTable All() => table().Or(CommandCatalog.Socket.Table);

    private JsonObject Help() => new(All().Entries
        .Where(static entry => entry.IsShown && entry.Declaration.Description.Length > 0)
        .DistinctBy(static entry => entry.Prefix)
        .Select(static entry => KeyValuePair.Create(entry.Prefix, (JsonNode?)entry.Declaration.Description)));

    // As in Ceph, the JSON is indented and ends with a newline, unless the format is "json".
    private static CommandResult Write(CommandRequest request, JsonObject reply)
    {
        var isPretty = request.Format != "json";
        return new CommandResult(0, JsonBytes.Write(json => reply.WriteTo(json), isPretty, endsLine: isPretty), "");
    }
}
