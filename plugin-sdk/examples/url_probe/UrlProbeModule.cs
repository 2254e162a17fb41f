using System.ComponentModel.DataAnnotations;
using System.Runtime.CompilerServices;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace UrlProbe;

/// <summary>Checks that HTTP endpoints respond.</summary>
public sealed class UrlProbeModule(Prober prober, IOptionsMonitor<ProbeOptions> options) : MgrModule
{
    public static void ConfigureServices(IServiceCollection services)
    {
        services.AddModuleOptions<ProbeOptions>();

        // The module keeps its client for the whole run, so connections must expire for a DNS change to take effect.
        services.AddHttpClient<Prober>()
            .UseSocketsHttpHandler((handler, _) => handler.PooledConnectionLifetime = TimeSpan.FromMinutes(2));
    }

    [ModuleRoute("GET", "/probes", Description = "Request each URL")]
    public async IAsyncEnumerable<Probe> ProbeAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken, [Range(1, 20)] int seconds = 5)
    {
        var requests = options.CurrentValue.Urls.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(url => prober.ProbeAsync(url, TimeSpan.FromSeconds(seconds), cancellationToken))
            .ToList();
        foreach (var request in requests)
        {
            yield return await request;
        }
    }

    [ModuleRoute("GET", "/ready", Description = "Return status 503 unless a URL responds")]
    public async Task<IResult> FindReadyAsync(CancellationToken cancellationToken) =>
        await ProbeAllAsync(cancellationToken).FirstOrDefaultAsync(probe => probe.IsUp, cancellationToken) is { } ready
            ? Results.Ok(ready)
            : Results.Problem("No URL responds.", statusCode: StatusCodes.Status503ServiceUnavailable);

    [ModuleCommand("url probe", Permission = "r", Description = "Request each URL, and report those that fail")]
    public async Task<ResultFindings> ReportAsync(CancellationToken cancellationToken, [Range(1, 20)] int seconds = 5)
    {
        var probes = await ProbeAllAsync(cancellationToken, seconds).ToListAsync(cancellationToken);
        return new ResultFindings
        {
            Headline = $"{probes.Count(probe => probe.IsUp)} of {probes.Count} URLs respond",
            Incomplete = probes.Count == 0 ? "The option mgr/url_probe/urls is empty." : null,
            Items = probes.ConvertAll(probe => new ResultFinding
            {
                Severity = probe.IsUp ? FindingSeverity.Ok : FindingSeverity.Critical,
                Text = $"{probe.Url} {probe.Detail}",
            }),
        };
    }
}
