using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>A row of <see cref="CephCommandTable"/>. The project's README describes the cells.</summary>
public sealed class CephCommandRow(string prefix, string effect, string recording, string exceptions, string arguments)
{
    /// <summary>Accepts what the signature of any supported release accepts, except a harmful omission.</summary>
    public CommandSignature Signature => field ??= CommandSignature.Parse(arguments == "-" ? prefix : $"{prefix} {arguments}");

    public ArgumentExceptions Exceptions => field ??= ArgumentExceptions.Parse(exceptions);

    public bool AlwaysReads => effect == "read";

    /// <summary>Whether the reply is an encoded map, which a recording keeps as it is.</summary>
    public bool IsRecordedAsBinary => recording == "binary";

    public bool OnlyReads(JsonObject command) => effect.Split(' ') switch
    {
        ["change"] => false,
        ["read"] => true,
        ["read", "if", .. var conditions] => conditions.All(condition => Holds(condition, command)),
        _ => throw new FormatException($"Tables/ceph.tsv: '{effect}' is not an effect"),
    };

    /// <summary>Whether a recording may hold the reply. Free text can be removed only from JSON.</summary>
    public bool IsRecordable(bool isJson) => recording switch
    {
        "any" or "binary" => true,
        "json" => isJson,
        "secret" or "text" or "-" => false,
        _ => throw new FormatException($"Tables/ceph.tsv: '{recording}' is not valid in the column 'recording'"),
    };

    private static bool Holds(string condition, JsonObject command) => condition.Split('=') is [var name, var values]
        ? values.Split('|').Contains($"{command[name]}")
        : !command.ContainsKey(condition.TrimStart('!'));
}
