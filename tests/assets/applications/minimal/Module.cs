using System.Security.Claims;
using MgrPlatform.PluginSdk;

public sealed class Module : MgrModule
{
    [ModuleMount("/app", MaxBodyBytes = 16 << 20, OpenApi = "/openapi.json")]
    public WebApplication Mount(WebApplicationBuilder builder)
    {
        var app = Application.Build(builder);
        var own = app.MapGroup("").ExcludeFromDescription();
        own.MapGet("/whoami", (ClaimsPrincipal user) =>
            new { caller = user.Identity!.Name, key_kind = user.FindFirstValue(ClaimTypes.Role) });
        own.MapGet("/store/{key}", (string key) => Host.Store.Get(key) is { } value ? Results.Text(value) : Results.NotFound());
        own.MapPut("/store/{key}", async (string key, Stream body, CancellationToken ct) =>
        {
            await Host.Store.SetAsync(key, await new StreamReader(body).ReadToEndAsync(ct), ct);
            return Results.NoContent();
        });
        return app;
    }
}
