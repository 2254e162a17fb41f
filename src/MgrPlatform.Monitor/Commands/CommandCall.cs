using System.Buffers;
using System.Collections.Frozen;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Sessions;

namespace MgrPlatform.Monitor.Commands;

/// <summary>One invocation of a command: the caller, the arguments and the input.</summary>
/// <param name="Input">The input data, which the CLI reads from the file given with <c>-i</c>.</param>
public sealed record CommandCall(MonitorSession Session, CommandArguments Arguments, ReadOnlyMemory<byte> Input)
{
    /// <summary>Whether JSON output ends with a newline; see <see cref="CommandTraits.Newline"/>.</summary>
    internal bool EndsLine { get; init; }

    /// <summary>The requested output format; <c>plain</c> by default.</summary>
    public string Format => Arguments.String("format", "plain");

    /// <summary>Whether the client wants plain text, and not JSON or XML.</summary>
    public bool IsPlain => Format is not ("json" or "json-pretty" or "xml" or "xml-pretty");

    /// <summary>
    /// Returns a JSON result, or XML if the client requested that. It is indented for <c>json-pretty</c>, and also for plain format
    /// if <paramref name="prettyByDefault"/> is set, which is meant for commands that have no text form.
    /// </summary>
    public CommandResult Json(Action<Utf8JsonWriter> write, string status = "", bool prettyByDefault = false)
    {
        var isPretty = Format == "json-pretty" || (IsPlain && prettyByDefault);
        return new CommandResult(0, XmlReply.IfAsked(Arguments, JsonBytes.Write(write, isPretty, endsLine: isPretty || EndsLine)), status);
    }

    /// <summary>Returns the result of a command that has no text form. Plain format gives indented JSON.</summary>
    public CommandResult Json(JsonNode reply) => Json(json => reply.WriteTo(json), prettyByDefault: true);
}
