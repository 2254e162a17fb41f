using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;

[JsonDerivedType(typeof(Robot), "robot")]
public record Drive(int Slots);

public sealed record Robot(int Slots, string Arm) : Drive(Slots);

public sealed record Ticket(bool IsOpen, DateOnly Due, Drive Drive)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }
}

public sealed class Quota
{
    public long MaxBytes { get; set; }

    public bool IsApproved { get; private set; }
}

public sealed class Elsewhere
{
    [ModuleCommand("replay_cs lost_command")]
    public string LostCommand() => "";
}

/// <summary>Depends on every rule of a level that applies to .NET. replay_py and replay_js have the same routes.</summary>
public sealed class ReplayModule : MgrModule
{
    private static bool _isConfigured;

    public static void ConfigureServices(IServiceCollection services) => _isConfigured = true;

    [ModuleRoute("GET", "/signature")]
    public CommandReply BadSignature() => CommandReply.Success();

    [Authorize]
    [ModuleRoute("GET", "/ignored")]
    public string IgnoredAttribute() => "";

    [ModuleRoute("GET", "/sample")]
    public Ticket GetSample() => new(IsOpen: true, new DateOnly(2027, 1, 31), new Robot(4, "left")) { Note = "approved" };

    [ModuleRoute("POST", "/tickets/{id}")]
    public async Task<string> OpenAsync(string id, CancellationToken ct)
    {
        await Host.Store.SetJsonAsync(id, GetSample(), ct);
        return "opened";
    }

    [ModuleRoute("POST", "/tickets/{id}/close")]
    public async Task<string> CloseAsync(string id, CancellationToken ct)
    {
        await Host.Store.SetJsonAsync(id, Host.Store.GetJson<Ticket>(id)! with { IsOpen = false }, ct);
        return "closed";
    }

    [ModuleRoute("GET", "/tickets/{id}")]
    public string GetTicket(string id) => Host.Store.GetJson<Ticket>(id)!.ToString();

    [ModuleRoute("POST", "/send")]
    public async Task<string> SendAsync(RouteRequest request, CancellationToken ct) =>
        (await Host.SendCommandAsync(CephTarget.Mon, JsonNode.Parse(request.Text)!.AsObject(), ct)).Code == -22 ? "refused" : "sent";

    [ModuleRoute("GET", "/shelves/{shelf}")]
    public int GetShelf([Range(1, 5)] int shelf) => shelf;

    [ModuleRoute("POST", "/quotas")]
    public Quota SetQuota(RouteRequest request) => request.ReadJson<Quota>();

    [ModuleRoute("GET", "/task")]
    public Task RunWithoutResultAsync() => Task.FromResult("undeclared");

    [ModuleRoute("GET", "/application")]
    public object GetApplication() => new
    {
        IsConfigured = _isConfigured,
        HasPublishedFiles = File.Exists(Path.Combine(Host.Identity.PluginPath, "replay_cs.deps.json")),
        HasOwnDirectory = File.Exists(Path.Combine(AppContext.BaseDirectory, "replay_cs.dll")),
        HasCultures = HasCulture("de-DE"),
    };

    private static bool HasCulture(string name)
    {
        try
        {
            return new CultureInfo(name).Name == name;
        }
        catch (CultureNotFoundException)
        {
            return false;
        }
    }
}
