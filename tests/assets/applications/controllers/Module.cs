using System.Security.Claims;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Mvc;

public sealed class Module : MgrModule
{
    [ModuleMount("/app", MaxBodyBytes = 16 << 20, OpenApi = "/openapi.json")]
    public static WebApplication Mount(WebApplicationBuilder builder) => Application.Build(builder);
}

[ApiController]
[ApiExplorerSettings(IgnoreApi = true)]
public sealed class ModuleController(ModuleHost host) : ControllerBase
{
    [HttpGet("whoami")]
    public object WhoAmI() => new { caller = User.Identity!.Name, key_kind = User.FindFirstValue(ClaimTypes.Role) };

    [HttpGet("store/{key}")]
    public IActionResult Get(string key) => host.Store.Get(key) is { } value ? Content(value) : NotFound();

    [HttpPut("store/{key}")]
    public async Task<IActionResult> Set(string key)
    {
        var ct = HttpContext.RequestAborted;
        await host.Store.SetAsync(key, await new StreamReader(Request.Body).ReadToEndAsync(ct), ct);
        return NoContent();
    }
}
