using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Reads with commands what a manager gets from daemon reports and from the monitors' keys.</summary>
internal sealed class FetchedDaemons(ClusterView view, ManagerBackend backend, Func<JsonObject, Task<ReadOnlyMemory<byte>>> query)
{
    public async Task FetchMetadataAsync()
    {
        var replies = await Task.WhenAll(MetadataQuery.Types.Select(type => query(MetadataQuery.Command(type, null))));
        var daemons = MetadataQuery.Types.SelectMany((type, index) => MetadataQuery.Read(type, null, replies[index])).ToList();
        foreach (var (type, service) in view.State.ServiceMap!.Services.Where(static one => !MetadataQuery.Types.Contains(one.Key)))
        {
            daemons.AddRange(service.Daemons.Select(daemon => (new DaemonKey(type, daemon.Key), daemon.Value.Metadata.ToDictionary())));
        }

        daemons.ForEach(daemon => view.Daemons.SetMetadata(daemon.Key, daemon.Metadata));
        var ids = daemons.ToLookup(static daemon => daemon.Key.Type, static daemon => daemon.Key.Id);
        foreach (var type in view.Daemons.Daemons.Select(static daemon => daemon.Key.Type).Distinct())
        {
            view.Daemons.Cull(type, ids[type].ToHashSet());
        }

        backend.RefreshDaemons();
    }

    /// <summary>Life expectancy and wear are in keys that a client may not read, but <c>device ls</c> shows them.</summary>
    public async Task FetchDevicesAsync()
    {
        var reply = await query(new JsonObject { ["prefix"] = "device ls", ["format"] = "json" });
        Dictionary<string, byte[]?> records = [];
        foreach (var device in JsonElement.Parse(reply.Span).EnumerateArray())
        {
            var fields = device.EnumerateObject().Where(static member => member.Name is not ("devid" or "location" or "daemons"));
            var record = new JsonObject(fields.Select(static member => KeyValuePair.Create(member.Name, (JsonNode?)$"{member.Value}")));
            records[DeviceRecord.KeyPrefix + device.GetProperty("devid")] = Encoding.UTF8.GetBytes(record.ToJsonString());
        }

        backend.Apply(new MonitorEvent.KeysChanged(new MKVData(Version: 0, DeviceRecord.KeyPrefix, Incremental: false, records)));
    }
}
