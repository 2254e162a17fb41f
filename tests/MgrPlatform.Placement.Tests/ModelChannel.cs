using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Features.Placement;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

/// <summary>Connects the .NET SDK's placement model to the manager's calculations, without a module host.</summary>
internal sealed class ModelChannel(IPlacementView view) : IHostChannel
{
    public static async Task<PlacementModel> LoadAsync(OsdMap map, PgMapSnapshot? statistics = null)
    {
        var history = new OsdMapHistory();
        history.Add(map);
        var placement = new ClusterPlacement(history, () => statistics ?? PgMapSnapshot.Empty);
        return await PlacementModel.LoadAsync(new ModelChannel(placement.Open(0)), TestContext.Current.CancellationToken);
    }

    public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var change = ChangeReader.Change(JsonElement.Parse(parameters.ToJsonString()));
        var value = method == "get_what_if" ? JsonBytes.Text(json => view.WriteWhatIf(json, change)) : JsonBytes.Text(view.WriteModel);
        return ValueTask.FromResult(JsonElement.Parse($$"""{"value": {{value}} }"""));
    }

    public void Notify(string method, JsonObject parameters) => throw new NotSupportedException();
}
