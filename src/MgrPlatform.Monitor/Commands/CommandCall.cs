using System.Buffers;
using System.Collections.Frozen;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Sessions;

namespace MgrPlatform.Monitor.Commands;

/// <summary>A command that is to be done: who wants it, and with what.</summary>
/// <param name="Input">What was given with <c>-i</c>.</param>
public sealed record CommandCall(MonitorSession Session, CommandArguments Arguments, ReadOnlyMemory<byte> Input)
{
    /// <summary>See <see cref="CommandTraits.Newline"/>.</summary>
    internal bool EndsLine { get; init; }

    /// <summary><c>plain</c> when the client asked for none.</summary>
    public string Format => Arguments.String("format", "plain");

    /// <summary>Whether text for people is wanted.</summary>
    public bool IsPlain => Format is not ("json" or "json-pretty" or "xml" or "xml-pretty");

    /// <summary>The answer as JSON, indented as the client wants it (commands that have no text form indent it by themselves).</summary>
    public CommandResult Json(Action<Utf8JsonWriter> write, string status = "", bool prettyByDefault = false)
    {
        var isPretty = Format == "json-pretty" || (IsPlain && prettyByDefault);
        return new CommandResult(0, XmlReply.IfAsked(Arguments, JsonBytes.Write(write, isPretty, endsLine: isPretty || EndsLine)), status);
    }

    /// <summary>An answer that is JSON also where text is asked for.</summary>
    public CommandResult Json(JsonNode reply) => Json(json => reply.WriteTo(json), prettyByDefault: true);
}
