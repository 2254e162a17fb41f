using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// Runs an empty module while the real one is still being compiled. Most of a load is spent on the first use of the SDK's code, which is
/// then already done.
/// </summary>
internal sealed class WarmUp : IHostChannel
{
    public const string Flag = "--warm-up";

    public static async Task RunAsync()
    {
        await using var instance = ModuleInstance.Create(typeof(EmptyModule), new WarmUp(), TimeProvider.System);
        var parameters = JsonElement.Parse("""{"module": "empty", "options": {}, "store": {}, "cmd": {"prefix": "empty"}}""");
        foreach (var method in (string[])["initialize", "start", "command"])
        {
            var result = await instance.HandleAsync(method, parameters, CancellationToken.None).ConfigureAwait(false);
            _ = Message.Result(0, result!);
        }
    }

    public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken) =>
        throw new NotSupportedException("the empty module has no host");

    public void Notify(string method, JsonObject parameters)
    {
        // Its log lines are of no interest.
    }

    private sealed class EmptyModule : MgrModule
    {
        [ModuleCommand("empty", Permission = "r")]
        public string Reply(string? text = null) => text ?? Host.Identity.Module;
    }
}
