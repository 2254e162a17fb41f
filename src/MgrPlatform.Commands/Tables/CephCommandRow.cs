using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>A row of <see cref="CephCommandTable"/>. The project's README describes the cells.</summary>
public sealed class CephCommandRow(string effect, string arguments)
{
    public IEnumerable<ArgumentDeclaration> Arguments => arguments == "-" ? [] : arguments.Split(' ').Select(ParseArgument);

    public bool AlwaysReads => effect == "read";

    public bool OnlyReads(JsonObject command) => effect.Split(' ') switch
    {
        ["change"] => false,
        ["read"] => true,
        ["read", "if", .. var conditions] => conditions.All(condition => Holds(condition, command)),
        _ => throw new FormatException($"Tables/ceph.tsv: '{effect}' is not an effect"),
    };

    private static bool Holds(string condition, JsonObject command) => condition.Split('=') is [var name, var values]
        ? values.Split('|').Contains($"{command[name]}")
        : !command.ContainsKey(condition.TrimStart('!'));

    private static ArgumentDeclaration ParseArgument(string text)
    {
        var parts = text.Split(':');
        var (name, type) = (parts[0], parts[1]);
        return type == "Flag"
            ? new ArgumentDeclaration(name, ArgumentType.Choices) { Choices = ["--" + name.Replace('_', '-')] }
            : new ArgumentDeclaration(name, Enum.Parse<ArgumentType>(type.TrimEnd('[', ']'))) { IsRepeated = type.EndsWith(']') };
    }
}
