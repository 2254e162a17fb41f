using System.Runtime.CompilerServices;
using System.Security.Claims;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

public sealed class MountModule : MgrModule
{
    private readonly TaskCompletionSource _disconnected = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [ModuleMount("/app", MaxBodyBytes = 4 << 20)]
    public async Task<WebApplication> MountAsync(WebApplicationBuilder builder)
    {
        await Host.Store.SetJsonAsync("starts", Host.Store.GetJson<int>("starts") + 1, CancellationToken.None);
        builder.Services.AddControllers();
        var app = builder.Build();
        app.MapControllers();
        app.MapGet("/starts", () => new Count(Host.Store.GetJson<int>("starts")));
        app.MapGet("/events", (CancellationToken ct) => TypedResults.ServerSentEvents(EventsAsync(ct)));
        app.MapGet("/disconnected", (CancellationToken ct) => _disconnected.Task.WaitAsync(ct));
        app.MapPut("/echo", async (Stream body, CancellationToken ct) =>
        {
            var copy = new MemoryStream();
            await body.CopyToAsync(copy, ct);
            return Results.Bytes(copy.ToArray());
        });
        return app;
    }

    private async IAsyncEnumerable<string> EventsAsync([EnumeratorCancellation] CancellationToken ct)
    {
        yield return "first";
        await Task.Delay(Timeout.Infinite, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _disconnected.TrySetResult();
    }
}

public sealed record Count(int Starts);

public sealed record Flag(string Name);

[ApiController]
public sealed class AdminController(ModuleHost host) : ControllerBase
{
    [HttpGet("whoami")]
    [Authorize(Roles = "full")]
    public string WhoAmI() => $"{User.Identity!.Name} {User.FindFirstValue(ClaimTypes.Role)}";

    [HttpPost("flags")]
    public async Task<ActionResult<int>> SetAsync(Flag flag, CancellationToken ct)
    {
        try
        {
            return (await host.SendCommandAsync(CephTarget.Mon, new() { ["prefix"] = "osd set", ["key"] = flag.Name }, ct)).Code;
        }
        catch (ModuleCallException refused)
        {
            return Conflict(refused.Message);
        }
    }
}
