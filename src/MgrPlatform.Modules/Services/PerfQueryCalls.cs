using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Services;

/// <summary>A run's calls about performance queries (plugin-sdk/protocol, 4.5).</summary>
internal sealed class PerfQueryCalls(HostContext context, CapabilityGuard guard, string module, int run)
{
    private const string Capability = "perf_queries";

    public Action<Utf8JsonWriter> Add(JsonElement parameters)
    {
        guard.RequireDocument(Capability);
        var release = CephBuild.Parse(context.Backend.Identity.CephVersion)?.Number.Major ?? 0;
        var query = PerfQueryReader.Read(
            CallParameters.Text(parameters, "service"), parameters.TryGetProperty("query", out var given) ? given : default, release);
        var id = context.Told.Queries.Add(module, run, query);
        return writer => writer.WriteNumber("id", id);
    }

    public Action<Utf8JsonWriter>? Remove(JsonElement parameters)
    {
        context.Told.Queries.Remove(module, run, CallParameters.Number(parameters, "id"));
        return null;
    }

    public Action<Utf8JsonWriter> Take(JsonElement parameters)
    {
        var result = context.Told.Queries.Take(module, run, CallParameters.Number(parameters, "id"));
        return writer =>
        {
            writer.WritePropertyName("rows");
            var rows = result.Rows.Select(static row => new ServiceJson.Row(row.Key, row.Value.Chunk(2)));
            JsonSerializer.Serialize(writer, rows, ServiceJson.Default.QueryRows);
            writer.WritePropertyName("delayed_ranks");
            JsonSerializer.Serialize(writer, result.DelayedRanks, ServiceJson.Default.Numbers);
            writer.WriteNumber("dropped", result.Dropped);
            writer.WriteNumber("reported", result.Reported);
        };
    }
}
