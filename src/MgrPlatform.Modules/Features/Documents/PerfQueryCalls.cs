using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Reports;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>A run's calls about performance queries (plugin-sdk/protocol, 4.5).</summary>
internal sealed class PerfQueryCalls(HostEnvironment env, RunReports reports) : IHostFeature
{
    public void Register(FeatureRegistry registry)
    {
        registry.Calls.Add("perf_query_add", CallEffect.Report, Needs.Document("perf_queries"), Add);

        // A run reaches only the queries that it has added.
        registry.Calls.Add("perf_query_take", CallEffect.Report, Needs.Nothing, Take);
        registry.Calls.Add("perf_query_remove", CallEffect.Report, Needs.Nothing, Remove);
    }

    private Action<Utf8JsonWriter> Add(ModuleCalls caller, JsonElement parameters)
    {
        var release = CephBuild.Parse(env.Backend.Identity.CephVersion)?.Number.Major ?? 0;
        var query = PerfQueryReader.Read(
            CallParameters.Text(parameters, "service"), parameters.TryGetProperty("query", out var given) ? given : default, release);
        var id = reports.Queries.Add(caller.Agent.Name, caller.Run, query);
        return writer => writer.WriteNumber("id", id);
    }

    private Action<Utf8JsonWriter>? Remove(ModuleCalls caller, JsonElement parameters)
    {
        reports.Queries.Remove(caller.Agent.Name, caller.Run, CallParameters.Number(parameters, "id"));
        return null;
    }

    private Action<Utf8JsonWriter> Take(ModuleCalls caller, JsonElement parameters)
    {
        var result = reports.Queries.Take(caller.Agent.Name, caller.Run, CallParameters.Number(parameters, "id"));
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
