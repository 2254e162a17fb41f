using System.Text.Json.Nodes;

namespace MgrPlatform.Conformance.Tests.Schema;

/// <summary>
/// protocol.schema.json, applied to whole conversations: the params of a message by its method, the result by the
/// method of the request that it answers.
/// </summary>
internal sealed class ProtocolSchema(SchemaFile file)
{
    private readonly Dictionary<(string Asker, long Id), string> _asked = [];

    /// <summary>Each with who sends it: <c>runner.get</c>.</summary>
    public static IEnumerable<string> Methods =>
        SchemaFile.Closed.Definitions.Where(name => name.EndsWith(".params", StringComparison.Ordinal))
            .Select(name => name[..^".params".Length]);

    /// <summary>Whether the schema knows the method at all: transcripts also send methods of later versions.</summary>
    public static bool Knows(string side, string method) => SchemaFile.Closed.Definitions.Contains($"{side}.{method}.params");

    /// <summary>Null when the message is as the schema says, else a sentence.</summary>
    /// <param name="side"><c>host</c> or <c>runner</c>: who sent it.</param>
    /// <param name="message">The message.</param>
    public string? Check(string side, JsonObject message)
    {
        if (file.CheckMessage(message) is { } wrong)
        {
            return wrong;
        }

        var id = message["id"]?.GetValue<long>();
        if (message["method"]?.GetValue<string>() is not { } method)
        {
            return CheckResult(side == "host" ? "runner" : "host", id, message);
        }

        if (id is { } asked)
        {
            _asked[(side, asked)] = method;
        }

        if (!Knows(side, method))
        {
            return side == "runner" ? $"the protocol has no method {method} that a runner sends" : null;
        }

        if (id is null == file.Definitions.Contains($"{side}.{method}.result"))
        {
            return $"{method} is a {(id is null ? "request" : "notification")} in the protocol";
        }

        // A transcript can also name a file that does not exist.
        if ((string?)message["params_file"] is { } path)
        {
            return File.Exists(path) ? file.CheckDefinition($"{side}.{method}.params", JsonNode.Parse(File.ReadAllText(path))) : null;
        }

        return file.CheckDefinition($"{side}.{method}.params", message["params"] ?? new JsonObject());
    }

    private string? CheckResult(string asker, long? id, JsonObject message)
    {
        if (id is null || !_asked.Remove((asker, id.Value), out var method))
        {
            return $"nobody asked with id {id}";
        }

        if ((string?)message["result_file"] is { } path && File.Exists(path))
        {
            return file.CheckDefinition($"{asker}.{method}.result", JsonNode.Parse(File.ReadAllText(path)));
        }

        return message.ContainsKey("result") && Knows(asker, method)
            ? file.CheckDefinition($"{asker}.{method}.result", message["result"])
            : null;
    }
}
