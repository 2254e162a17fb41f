using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.TestKit;

/// <summary>Lists a document's values with their paths, so that a comparison shows the one that differs.</summary>
public static class JsonValues
{
    /// <summary>Numbers are parsed, because Python and Ceph print the same number with different digits.</summary>
    public static IEnumerable<string> Of(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(static member => Of(member.Value)),
        JsonArray items => items.SelectMany(Of),
        _ when node!.GetValueKind() == JsonValueKind.Number =>
            [string.Create(CultureInfo.InvariantCulture, $"{node.GetPath()}={(double)node}")],
        _ => [$"{node.GetPath()}={node}"],
    };
}
