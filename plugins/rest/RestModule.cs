using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Commands;
using MgrPlatform.Plugins.Rest.Events;
using MgrPlatform.Plugins.Rest.History;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.OpenApi;
using MgrPlatform.Plugins.Rest.Overview;
using MgrPlatform.Plugins.Rest.Requests;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Rest;

/// <summary>Serves the cluster over HTTPS: Kraken's <c>/api/v2</c>, every module command, and an event stream.</summary>
[NotifyTypes(
    NotifyType.MonMap, NotifyType.MonStatus, NotifyType.OsdMap, NotifyType.FsMap,
    NotifyType.ServiceMap, NotifyType.PgSummary, NotifyType.Health,
    NotifyType.ClusterLog, NotifyType.Command)]
public sealed partial class RestModule : ServerModule
{
    private const string PortKey = "port";
    private const int AddressInUse = 98; // EADDRINUSE
    private const string AuthOptionIgnored =
        "mgr/rest/enable_auth is false, but API keys are still required; run 'ceph enable_auth false' to disable them";

    private static readonly TimeSpan BindLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BindRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(2);

    private readonly MapWatch _watch = new();
    private readonly ClusterStatus _status = new();
    private readonly EventHub _events = new();
    private RequestLog? _requests;
    private string _problem = "";

    /// <summary>The address to listen on.</summary>
    [ModuleOption(
        Description = "IP address or host name to listen on; the default accepts only local clients, :: listens on all addresses",
        Type = "str", Localized = true)]
    public string ServerAddr { get; private set; } = "127.0.0.1";

    /// <summary>The port to listen on.</summary>
    [ModuleOption(Description = "Port to listen on", Localized = true, Min = 0, Max = 65535)]
    public int ServerPort { get; private set; } = 8002;

    /// <summary>Whether another port may be used if no port is configured.</summary>
    [ModuleOption(
        Description = "If server_port is not set and 8002 is in use, use the next free port and remember it; set by 'mgrp dev'",
        SeeAlso = ["server_port"])]
    public bool FindPort { get; private set; }

    /// <summary>The names of the service.</summary>
    [ModuleOption(
        Description = "Additional host names and IP addresses for the generated certificate, separated by commas",
        SeeAlso = ["public_url"])]
    public string ServerNames { get; private set; } = "";

    /// <summary>The URL that clients use.</summary>
    [ModuleOption(
        Description = "URL to announce instead of the active manager's, such as that of a load balancer: https://HOST[:PORT]",
        SeeAlso = ["server_names"])]
    public string PublicUrl { get; private set; } = "";

    /// <summary>HTTPS or plain HTTP.</summary>
    [ModuleOption(Description = "Serve HTTPS; false serves plain HTTP, which sends API keys unencrypted")]
    public bool Ssl { get; private set; } = true;

    /// <summary>The operator's certificate.</summary>
    [ModuleOption(Description = "PEM file with the certificate chain; if empty, one is generated", SeeAlso = ["key_file"])]
    public string CrtFile { get; private set; } = "";

    /// <summary>The operator's private key.</summary>
    [ModuleOption(Description = "PEM file with the private key; if empty, the key is read from crt_file", SeeAlso = ["crt_file"])]
    public string KeyFile { get; private set; } = "";

    /// <summary>Whether requests need an API key.</summary>
    [ModuleOption(Description = "Require a valid API key for every request; only 'ceph enable_auth false' can disable this")]
    public bool EnableAuth { get; private set; } = true;

    /// <summary>Host names that are served while authentication is disabled.</summary>
    [ModuleOption(
        Description = "Additional host names to accept while enable_auth is false, separated by commas; * accepts all",
        SeeAlso = ["enable_auth"])]
    public string AllowedHosts { get; private set; } = "";

    /// <summary>The web pages that may call a module's routes.</summary>
    [ModuleOption(Description = "Web pages that may call a module's routes, as MODULE=https://HOST[:PORT], separated by commas")]
    public string AllowedOrigins { get; private set; } = "";

    private AllowedOrigins Origins => field is { } parsed && parsed.Option == AllowedOrigins ? parsed : field = new(AllowedOrigins);

    private IEnumerable<string> OptionProblems => Names().Problems.Concat(Origins.Problems);

    private HistoryRecorder History => field ??= new HistoryRecorder(Host);

    /// <inheritdoc/>
    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        var recording = History.RecordAsync(Log, cancellationToken);
        while (!cancellationToken.IsCancellationRequested)
        {
            var changed = SettingsChanged;
            await FollowAuthOptionAsync(cancellationToken);
            var settings = Settings();
            await ServeOnceAsync(settings, changed, cancellationToken);
        }

        await recording;
    }

    /// <inheritdoc/>
    protected override Task ConfigChangedAsync(CancellationToken cancellationToken)
    {
        _events.CloseRevoked();
        return base.ConfigChangedAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task NotifyAsync(ModuleNotification notification, CancellationToken cancellationToken)
    {
        _watch.Changed();
        _status.Note(notification);
        _events.Publish(notification);
        return Task.CompletedTask;
    }

    private ServerSettings Settings() =>
        new(ServerAddr, ServerPort, FindPort && Host.Options.Find("server_port") is null, Ssl, CrtFile, KeyFile);

    private ServerNames Names() => new(Settings().Host, ServerNames, PublicUrl);

    private async Task ServeOnceAsync(ServerSettings settings, Task changed, CancellationToken cancellationToken)
    {
        using var ending = new CancellationTokenSource(); // Not linked, because requests are still handled while the module stops.
        var requests = _requests ??= new RequestLog(Host, _watch);
        var renewing = Task.CompletedTask;
        try
        {
            var address = await settings.ResolveAsync(cancellationToken);
            Task<CertificatePem> GenerateAsync(CancellationToken token) => Generated.GetAsync(Names(), token);
            var certificate = settings.Ssl ? new ServerCertificate(settings.Files, LastCertificate, GenerateAsync, Log) : null;
            if (certificate is not null)
            {
                await certificate.LoadAsync(cancellationToken);
                renewing = certificate.FollowAsync(Host.Time, ending.Token);
            }

            using var streams = new CancellationTokenSource();
            var routes = Routes(requests, ending.Token, streams.Token);
            await using var server = await BindAsync(settings, address, certificate, routes, changed, cancellationToken);
            if (server is null)
            {
                return;
            }

            try
            {
                await PublishAsync(settings, address, server.Port, cancellationToken);
                await UntilOtherSettingsAsync(settings, address, server.Port, changed, cancellationToken);
            }
            finally
            {
                var draining = server.DrainAsync(() => IsLastRun);
                await streams.CancelAsync(); // An event stream stays open until it is cancelled.
                await draining;
            }

            // The new settings may be unusable.
            await Host.SetServiceUriAsync("console", null, cancellationToken);
            await Host.SetUriAsync(null, cancellationToken);
        }
        catch (UnusableSettingsException unusable)
        {
            await ReportAsync(unusable.Message, cancellationToken);

            // The cause may go away without a change of options: a certificate file appears, or the port becomes free.
            await Task.WhenAny(changed, Task.Delay(RetryInterval, Host.Time, cancellationToken));
        }
        finally
        {
            if (!IsLastRun)
            {
                // A change that was just accepted may not have sent its commands yet.
                await requests.WhenIdleAsync().WaitAsync(IdleLimit, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await ending.CancelAsync();
            await Task.WhenAll(requests.WhenIdleAsync(), renewing).WaitAsync(IdleLimit, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task PublishAsync(ServerSettings settings, IPAddress address, int port, CancellationToken cancellationToken)
    {
        _problem = "";
        await KeepPortAsync(settings, port, cancellationToken);
        await Host.Health.SetAsync([.. AuthCheck(address), .. OptionsCheck()], cancellationToken);
        await AnnounceAsync(settings.Uri(port), cancellationToken);
        Log.LogInformation("Listening on {Uri}", settings.Uri(port));
    }

    private async Task AnnounceAsync(Uri own, CancellationToken cancellationToken)
    {
        foreach (var problem in OptionProblems)
        {
            Log.LogWarning("{Problem}", problem);
        }

        var uri = Names().PublicUrl ?? own;
        await Host.SetServiceUriAsync("console", new Uri(uri, ConsoleFiles.Root), cancellationToken);
        await Host.SetUriAsync(uri, cancellationToken);
    }

    private async Task ReportAsync(string problem, CancellationToken cancellationToken)
    {
        if (problem != _problem)
        {
            _problem = problem;
            Log.LogError("Not listening: {Reason}", problem);
            await Host.Health.SetAsync([new("REST_NOT_LISTENING", $"module rest is not listening: {problem}")], cancellationToken);
        }
    }

    private async Task UntilOtherSettingsAsync(
        ServerSettings settings, IPAddress address, int port, Task changed, CancellationToken cancellationToken)
    {
        while (true)
        {
            await changed.WaitAsync(cancellationToken);
            changed = SettingsChanged;
            if (Settings() != settings)
            {
                return;
            }

            await FollowAuthOptionAsync(cancellationToken);
            await Host.Health.SetAsync([.. AuthCheck(address), .. OptionsCheck()], cancellationToken);
            await AnnounceAsync(settings.Uri(port), cancellationToken);
        }
    }

    private async Task FollowAuthOptionAsync(CancellationToken cancellationToken)
    {
        await Auth.FollowOptionAsync(cancellationToken);
        if (Auth.IsOptionIgnored)
        {
            Log.LogWarning(AuthOptionIgnored);
        }
    }

    /// <summary>Takes the value from the caller, because this module may not have been notified of it yet.</summary>
    private string? FindOptionProblem(string option, string value) => option switch
    {
        "enable_auth" when value == "false" && Auth.IsEnabled => AuthOptionIgnored,
        "server_names" => new ServerNames("", value, publicUrl: "").Problems is [var first, ..] ? first : null,
        "public_url" => new ServerNames("", names: "", value).Problems is [var first, ..] ? first : null,
        "allowed_origins" => new AllowedOrigins(value).Problems is [var first, ..] ? first : null,
        _ => null,
    };

    private IEnumerable<ModuleHealthCheck> OptionsCheck() =>
        OptionProblems.Take(1).Select(static first => new ModuleHealthCheck("REST_OPTION_IGNORED", first));

    private IEnumerable<ModuleHealthCheck> AuthCheck(IPAddress address) =>
        Auth.IsEnabled || IPAddress.IsLoopback(address)
            ? []
            : [new ModuleHealthCheck(
                "REST_AUTH_DISABLED", $"module rest allows full access without an API key on {address}; run 'ceph enable_auth true'")];

    internal List<RestRoute> Routes(RequestLog requests, CancellationToken stopping, CancellationToken draining)
    {
        var cluster = new ClusterView(Host);
        var shared = new RouteScope(cluster, requests, new AuditLog(Host), stopping);
        var catalog = new CommandCatalog(Host, CephTarget.Mgr);
        List<RestRoute> routes =
        [
            .. RequestRoutes.Of(shared), .. CrushRoutes.Of(cluster), .. PoolRoutes.Of(shared),
            .. OsdRoutes.Of(shared), .. OsdConfigRoutes.Of(shared),
            .. ClusterRoutes.Of(cluster), .. CommandRoutes.Of(catalog, Host), .. EventRoutes.Of(_events, Host.Time, draining),
            .. ClusterCommandRoutes.Of(catalog, Host), .. OverviewRoutes.Of(cluster, _status, History, Host.Time),
            .. new ModuleRoutes(cluster, History, Host.Time, FindOptionProblem).Routes, .. new RouteProxy(Host, draining).Routes,
            AssessmentRoute.Of(Host), ModuleDocumentRoute.Of(cluster),
        ];
        routes.Add(new RestRoute("GET", RouteScope.Root + "/openapi.json", "This document", async context =>
        {
            var commands = await catalog.ListAsync(context.RequestAborted);
            var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
            var modules = await ModuleApi.ReadAllAsync(cluster, features, context.RequestAborted);
            await Responses.WriteAsync(context, OpenApiDocument.Of(routes, commands, modules, $"Ceph cluster {Host.Identity.Fsid}"));
        }));
        return routes;
    }

    /// <summary>
    /// Starts the server. An address that is in use, for example by the previously active manager, is retried for a few seconds. Ports
    /// are probed by binding them, so two servers that search at the same time get different ports.
    /// </summary>
    private async Task<RestServer?> BindAsync(
        ServerSettings settings,
        IPAddress address,
        ServerCertificate? certificate,
        IReadOnlyList<RestRoute> routes,
        Task changed,
        CancellationToken cancellationToken)
    {
        var failures = new FailureLimiter(Host.Time, Log);
        var cli = (await ModuleFeatures.ReadAsync(new ClusterView(Host), cancellationToken)).PublicCli;
        string KnownHosts() => string.Join(',', [settings.Host, AllowedHosts, .. Names().Service]);
        var gatekeeper = new Gatekeeper(Keys, failures, () => Auth.IsEnabled, KnownHosts) { Cli = cli, Origins = () => Origins };
        var console = new ConsoleFiles(Path.Combine(Host.Identity.PluginPath, "console"));
        var began = Host.Time.GetTimestamp();
        var ports = new PortChoice(settings, Host.Store.Get(PortKey));
        while (true)
        {
            try
            {
                var socket = await Host.ListenAsync(new IPEndPoint(address, ports.Current), cancellationToken);
                return await RestServer.StartAsync(socket, certificate, routes, gatekeeper, Log, console);
            }
            catch (ModuleCallException error)
            {
                var isOver = Host.Time.GetElapsedTime(began) > BindLimit;
                if (error.Errno == -AddressInUse && ports.TryNext(isOver))
                {
                    continue;
                }

                if (isOver)
                {
                    var reason = Marshal.GetPInvokeErrorMessage(-error.Errno);
                    throw new UnusableSettingsException(string.Create(
                        CultureInfo.InvariantCulture,
                        $"cannot listen on {settings.Address} port {ports.Current}: "
                            + $"{reason}; change mgr/rest/server_port or mgr/rest/server_addr with 'ceph config set'"));
                }
            }

            if (await Task.WhenAny(changed, Task.Delay(BindRetryDelay, Host.Time, cancellationToken)) == changed)
            {
                return null;
            }
        }
    }

    private async Task KeepPortAsync(ServerSettings settings, int port, CancellationToken cancellationToken)
    {
        var text = port.ToString(CultureInfo.InvariantCulture);
        if (settings.FindsPort && Host.Store.Get(PortKey) != text)
        {
            await Host.Store.SetAsync(PortKey, text, cancellationToken);
        }
    }
}
