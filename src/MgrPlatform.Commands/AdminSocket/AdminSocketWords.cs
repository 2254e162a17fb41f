using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>The words that every daemon of Ceph answers by itself, at its admin socket and when it is told something by name.</summary>
/// <param name="cephVersion">As Ceph prints it: <c>ceph version 16.2.15 (618f…) pacific (stable)</c>.</param>
/// <param name="table">What else there is to call.</param>
public sealed class AdminSocketWords(string cephVersion, Func<CommandTable> table)
{
    private const string ProtocolVersion = "2";

    /// <returns>The answer, or null when the word is not ours.</returns>
    public CommandResult? TryAnswer(CommandRequest request) => request.Prefix switch
    {
        "0" => CommandResult.Success(ProtocolVersion),
        "version" => Write(request, new JsonObject
        {
            ["version"] = OfVersion(2), ["release"] = OfVersion(4), ["release_type"] = OfVersion(5),
        }),
        "git_version" => Write(request, new JsonObject { ["git_version"] = OfVersion(3) }),
        "help" => Write(request, Help()),
        CommandDescriptions.Prefix => Write(request, CommandDescriptions.ToJson(All())),
        _ => null,
    };

    private string OfVersion(int part) => (cephVersion.Split(' ').ElementAtOrDefault(part) ?? "").Trim('(', ')');

    // A word of ours that somebody else has too stays listed once, as theirs, and is answered here.
    private CommandTable All() => table().Or(CommandCatalog.Socket.Table);

    private JsonObject Help() => new(All().Entries
        .Where(static entry => entry.IsShown && entry.Declaration.Description.Length > 0)
        .DistinctBy(static entry => entry.Prefix)
        .Select(static entry => KeyValuePair.Create(entry.Prefix, (JsonNode?)entry.Declaration.Description)));

    // As Ceph: indented and ended by a newline, unless plain JSON is asked for.
    private static CommandResult Write(CommandRequest request, JsonObject answer)
    {
        var isPretty = request.Format != "json";
        return new CommandResult(0, JsonBytes.Write(json => answer.WriteTo(json), isPretty, endsLine: isPretty), "");
    }
}
