using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Commands;

/// <summary>A received command: JSON with its name under <c>prefix</c> and its arguments under their names.</summary>
public sealed class CommandCall(JsonObject command)
{
    public CommandArguments Arguments { get; } = CommandArguments.Parse(command.ToJsonString());

    public string Prefix => Arguments.Prefix;

    /// <summary>Whether the output is JSON, as it always is for commands such as <c>pg dump_json</c>.</summary>
    public bool WantsJson =>
        Format is "json" or "json-pretty" or "xml" or "xml-pretty" || Prefix.EndsWith("_json", StringComparison.Ordinal);

    private bool IsPretty => Format == "json-pretty";

    private string Format => Arguments.String("format", "plain");

    /// <summary>The JSON's bytes, in the layout that was asked for.</summary>
    public ReadOnlyMemory<byte> Json(Action<Utf8JsonWriter> write) => XmlReply.IfAsked(Arguments, Json(write, IsPretty));

    /// <summary>JSON for commands that have no plain format. It is indented unless another format was requested.</summary>
    public ReadOnlyMemory<byte> JsonAnyway(Action<Utf8JsonWriter> write) =>
        XmlReply.IfAsked(Arguments, Json(write, IsPretty || !WantsJson));

    internal static ReadOnlyMemory<byte> Json(Action<Utf8JsonWriter> write, bool isPretty) =>
        ReplyOutput.Collect(output => JsonBytes.WriteTo(output, write, isPretty, endsLine: isPretty));
}
