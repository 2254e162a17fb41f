using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The ports that a sandbox grants in one direction.</summary>
/// <param name="Options">Names of the module's options whose values are granted too.</param>
public sealed record SandboxPorts(bool IsAny, ImmutableArray<int> Numbers, ImmutableArray<string> Options)
{
    public static SandboxPorts None { get; } = new(IsAny: false, [], []);

    public static SandboxPorts Any { get; } = new(IsAny: true, [], []);

    public bool IsEmpty => !IsAny && Numbers.IsEmpty && Options.IsEmpty;

    public SandboxPorts Union(SandboxPorts other) =>
        IsAny || other.IsAny ? Any : new(IsAny: false, [.. Numbers.Union(other.Numbers)], [.. Options.Union(other.Options)]);

    /// <summary>What these grant and the others do not, such as "port 443".</summary>
    internal IEnumerable<string> DescribeBeyond(SandboxPorts other)
    {
        if (other.IsAny)
        {
            return [];
        }

        if (IsAny)
        {
            return ["any port"];
        }

        var numbers = Numbers.Except(other.Numbers).Select(static port => string.Create(CultureInfo.InvariantCulture, $"port {port}"));
        return numbers.Concat(Options.Except(other.Options).Select(static option => $"the port in its option '{option}'"));
    }

    internal JsonNode ToJson()
    {
        if (IsAny)
        {
            return JsonValue.Create(PluginCapabilities.Everything);
        }

        var numbers = Numbers.Select(static port => (JsonNode)port);
        return new JsonArray([.. numbers, .. Options.Select(static option => (JsonNode)(PluginSandbox.OptionPrefix + option))]);
    }
}
