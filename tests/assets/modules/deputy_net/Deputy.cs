using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

public sealed class Deputy : MgrModule
{
    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        var query = JsonNode.Parse("""
            {"key_descriptor": [{"type": "pool_id", "regex": "(.*)"}], "performance_counter_descriptors": ["read_ops"]}
            """)!.AsObject();
        var found = await Host.TakePerfQueryAsync(await Host.AddPerfQueryAsync("osd", query, cancellationToken), cancellationToken);
        var row = found.GetProperty("rows")[0];
        Console.WriteLine($"pool {row.GetProperty("key")[0][0]}: {row.GetProperty("counters")[0][0]}");
    }

    protected override async Task ServeStandbyAsync(CancellationToken cancellationToken) =>
        Console.WriteLine($"go to {await Host.GetActiveUriAsync(cancellationToken)}");
}
