using System.Text.Json.Serialization;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>The records that the host writes for modules, without reflection: NativeAOT has none.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Group), TypeInfoPropertyName = "CounterGroup")]
[JsonSerializable(typeof(Row), TypeInfoPropertyName = "QueryRow")]
[JsonSerializable(typeof(IEnumerable<Group>), TypeInfoPropertyName = "CounterGroups")]
[JsonSerializable(typeof(IEnumerable<Row>), TypeInfoPropertyName = "QueryRows")]
[JsonSerializable(typeof(IReadOnlyList<int>), TypeInfoPropertyName = "Numbers")]
internal sealed partial class ServiceJson : JsonSerializerContext
{
    internal sealed record Group(
        string Type, IEnumerable<string> Ids, IEnumerable<int> Starts, IEnumerable<double> Times, CounterSchema[] Counters);

    internal sealed record Row(IReadOnlyList<string[]> Key, IEnumerable<ulong[]> Counters);
}
