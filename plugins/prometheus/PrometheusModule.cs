using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Prometheus.Images;
using MgrPlatform.Plugins.Prometheus.Tls;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>The cluster's metrics for Prometheus, under the names, the port and the options of Ceph's own module.</summary>
public sealed class PrometheusModule : ServerModule
{
    private const int DefaultPort = 9283;
    private const string TargetsPath = "/sd/prometheus/sd-config";
    private const string NoCache = "Ignored; there is no cache, and every scrape reads the current state";

    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);

    private volatile HealthHistory? _unsavedHistory;

    [ModuleOption(Description = "IP address or host name to listen on; :: listens on all addresses", Localized = true)]
    public string ServerAddr { get; private set; } = "::";

    [ModuleOption(Description = "Port to listen on", Localized = true, Min = 0, Max = 65535)]
    public int ServerPort { get; private set; } = DefaultPort;

    [ModuleOption(Description = "PEM file with the certificate chain; if set, the module serves HTTPS", SeeAlso = ["key_file"])]
    public string CrtFile { get; private set; } = "";

    [ModuleOption(Description = "PEM file with the private key; if empty, the key is read from crt_file", SeeAlso = ["crt_file"])]
    public string KeyFile { get; private set; } = "";

    [ModuleOption(Description = "PEM file with CA certificates; if set, each client needs a certificate from one", SeeAlso = ["crt_file"])]
    public string ClientCaFile { get; private set; } = "";

    [ModuleOption(Description = "Omit the daemons' performance counters, which ceph-exporter provides; if not set, true from Ceph 18.2")]
    public bool ExcludePerfCounters { get; private set; } = true;

    [ModuleOption(Description = "Pools or pool/namespace pairs to export per-image I/O metrics for; * for all", Localized = true)]
    public string RbdStatsPools { get; private set; } = "";

    [ModuleOption(Description = "Seconds between refreshes of the list of RBD images", Min = 0, Localized = true)]
    public int RbdStatsPoolsRefreshInterval { get; private set; } = 300;

    [ModuleOption(Description = "Response of a standby at /: a link to the active manager, or an error", Allowed = ["default", "error"])]
    public string StandbyBehaviour { get; private set; } = "default";

    [ModuleOption(Description = "HTTP status that a standby returns if standby_behaviour is error", Min = 400, Max = 599)]
    public int StandbyErrorStatusCode { get; private set; } = 500;

    [ModuleOption(Description = "Maximum number of health checks in the history", Min = 0)]
    public int HealthcheckHistoryMaxEntries { get; private set; } = 1000;

    [ModuleOption(Description = NoCache)]
    public bool Cache { get; private set; } = true;

    [ModuleOption(Description = NoCache)]
    public double ScrapeInterval { get; private set; } = 15;

    [ModuleOption(Description = NoCache)]
    public string StaleCacheStrategy { get; private set; } = "log";

    private CertificateFiles Files => new(CrtFile, KeyFile, ClientCaFile, "mgr/prometheus/crt_file, key_file and client_ca_file");

    private bool WithCounters =>
        Host.Options.Find("exclude_perf_counters") is null ? ClusterSnapshot.MajorOf(Host.Identity) < 18 : !ExcludePerfCounters;

    private HealthHistory History => _unsavedHistory ?? StoredHistory;

    private HealthHistory StoredHistory => HealthHistory.Parse(Host.Store.Get(HealthHistory.Key));

    [ModuleCommand("prometheus file_sd_config", Permission = "r", Description = "List the managers for Prometheus' file_sd_configs")]
    public async Task<string> ListTargetsAsync(CancellationToken cancellationToken)
    {
        var targets = from server in (await Host.ListServersAsync(cancellationToken)).Items()
                      from service in server.Items("services")
                      where service.Text("type") == "mgr"
                      let port = Host.Options.FindCommon($"{service.Text("id")}/server_port") ?? Host.Options.FindCommon("server_port")
                      select $"{server.Text("hostname")}:{port ?? $"{DefaultPort}"}";
        return JsonSerializer.Serialize(new[] { new { targets, labels = new { } } });
    }

    [ModuleCommand("healthcheck history ls", Permission = "r", Description = "List the history of health checks")]
    public object ListHistory(CommandContext context) =>
        context.Format is "json" or "json-pretty" or "yaml" ? JsonNode.Parse(History.ToJson())! : CommandReply.Success(History.ToTable());

    [ModuleCommand("healthcheck history clear", Description = "Clear the history of health checks")]
    public async Task<string> ClearHistoryAsync(CancellationToken cancellationToken)
    {
        await Host.Store.TransactAsync(
            store =>
            {
                _unsavedHistory = null;
                return store.SetAsync(HealthHistory.Key, "{}", cancellationToken);
            },
            cancellationToken);
        return "healthcheck history cleared";
    }

    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        var images = new ImageStats(Host, Log);
        using var exporter = new Exporter(Host, images, Log);
        var tls = new MonitoringTls(Host);
        await using var listener = new Listener(Host, tls, LastCertificate, context => ReplyAsync(context, exporter), () => IsLastRun, Log);
        var listening = KeepListeningAsync(listener, cancellationToken);
        var first = await Task.WhenAny(
            RepeatAsync(10 * Beat, () => RefreshTlsAsync(tls, cancellationToken), cancellationToken),
            listening,
            RepeatAsync(5 * Beat, () => KeepHistoryAsync(cancellationToken), cancellationToken),
            RepeatAsync(
                5 * Beat,
                () => images.UpdateAsync(RbdStatsPools, TimeSpan.FromSeconds(RbdStatsPoolsRefreshInterval), cancellationToken),
                cancellationToken));

        // The listener may be starting a server, which it can drain only afterwards.
        if (cancellationToken.IsCancellationRequested)
        {
            await listening;
        }
        else
        {
            await first;
        }
    }

    protected override async Task ServeStandbyAsync(CancellationToken cancellationToken)
    {
        await using var listener = new Listener(Host, tls: null, LastCertificate, ReplyAsStandbyAsync, () => IsLastRun, Log);
        await RepeatAsync(Beat, FollowAsync, cancellationToken);

        // Two managers on one host may be configured with the same port. The active manager then gets it.
        async Task FollowAsync()
        {
            if (await Host.GetActiveUriAsync(cancellationToken) is { } active)
            {
                await listener.FollowAsync(ServerAddr, ServerPort, Files, active, cancellationToken);
            }
        }
    }

    /// <summary>
    /// Waking this process and the manager costs more than a poll does. All loops wait for a multiple of their period on the timers' own
    /// clock, so that they share one wake-up.
    /// </summary>
    private static TimeSpan UntilNext(TimeSpan period) =>
        period - TimeSpan.FromMilliseconds(Environment.TickCount64 % (long)period.TotalMilliseconds);

    private static Task LinkAsync(HttpContext context, string root)
    {
        context.Response.ContentType = "text/html; charset=utf-8";
        return context.Response.WriteAsync(
            $"<!DOCTYPE html><title>Ceph Exporter</title><a href='{WebUtility.HtmlEncode(root)}metrics'>Metrics</a>\n",
            context.RequestAborted);
    }

    private static Task NotFoundAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync("not found; the metrics are at /metrics\n", context.RequestAborted);
    }

    /// <summary>Only logs a failed call, because a monitor outage must not stop the exporter.</summary>
    private async Task TryAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (ModuleCallException refused)
        {
            Log.LogWarning("A call to the manager failed and will be retried: {Reason}", refused.Message);
        }
    }

    private async Task RepeatAsync(TimeSpan period, Func<Task> step, CancellationToken cancellationToken)
    {
        while (true)
        {
            await TryAsync(step);
            await Task.Delay(UntilNext(period), Host.Time, cancellationToken);
        }
    }

    private async Task RefreshTlsAsync(MonitoringTls tls, CancellationToken cancellationToken)
    {
        await tls.RefreshAsync(cancellationToken);
        await ConfigChangedAsync(cancellationToken);
    }

    /// <summary>This also polls, because no notification reports a change of cephadm's options or a port that became free.</summary>
    private async Task KeepListeningAsync(Listener listener, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = SettingsChanged;
            await TryAsync(() => ListenAsync(listener, cancellationToken));
            await changed.WaitAsync(UntilNext(listener.Uri is null ? Beat : 5 * Beat), Host.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task ListenAsync(Listener listener, CancellationToken cancellationToken)
    {
        if (await listener.FollowAsync(ServerAddr, ServerPort, Files, null, cancellationToken))
        {
            await Host.SetUriAsync(listener.Uri, cancellationToken);
            ModuleHealthCheck[] checks = listener.Problem is { } problem
                ? [new("PROMETHEUS_NOT_LISTENING", $"module prometheus is not listening: {problem}")]
                : [];
            await Host.Health.SetAsync(checks, cancellationToken);
        }
    }

    private async Task KeepHistoryAsync(CancellationToken cancellationToken)
    {
        var health = await ClusterSnapshot.ReadAsync(Host, "health", cancellationToken);
        if (health.ValueKind != JsonValueKind.Object)
        {
            return;
        }

        HealthHistory Update() => History.With(health, Host.Time.GetUtcNow(), HealthcheckHistoryMaxEntries);
        var now = Update();
        if (health.At("checks").At("MGR_MONITORS_UNREACHABLE").ValueKind == JsonValueKind.Object)
        {
            // A write would wait for the monitors, and the manager could not reload or restart this module until they return.
            _unsavedHistory = now;
            return;
        }

        if (!now.Checks.SequenceEqual(StoredHistory.Checks))
        {
            // The history is read again, because a command may have cleared it meanwhile.
            await Host.Store.TransactAsync(
                store => store.SetAsync(HealthHistory.Key, Update().ToJson(), cancellationToken), cancellationToken);
        }

        _unsavedHistory = null;
    }

    private async Task ReplyAsync(HttpContext context, Exporter exporter)
    {
        switch (context.Request.Path.Value?.TrimEnd('/'))
        {
            case "/metrics":
                await exporter.ReplyAsync(context, WithCounters);
                break;
            case TargetsPath:
                context.Response.ContentType = "application/json";
                var isOurs = context.Request.Query["service"].ToString() is "" or "ceph" or "mgr-prometheus";
                await context.Response.WriteAsync(isOurs ? await ListTargetsAsync(context.RequestAborted) : "[]", context.RequestAborted);
                break;
            case "":
                await LinkAsync(context, "/");
                break;
            default:
                await NotFoundAsync(context);
                break;
        }
    }

    private async Task ReplyAsStandbyAsync(HttpContext context)
    {
        if (context.Request.Path.StartsWithSegments("/metrics"))
        {
            context.Response.ContentType = "text/plain"; // Empty: Prometheus scrapes all managers, and must get each series once.
        }
        else if (context.Request.Path.Value?.TrimEnd('/') is not ("" or TargetsPath))
        {
            await NotFoundAsync(context);
        }
        else if (StandbyBehaviour == "error")
        {
            context.Response.StatusCode = StandbyErrorStatusCode;
        }
        else
        {
            await LinkAsync(context, $"{await Host.GetActiveUriAsync(context.RequestAborted)}");
        }
    }
}
