using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Configuration;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Monitors;

/// <summary><c>mgrp mon run</c>: a monitor in the foreground.</summary>
internal static class MonRunCommand
{
    // Makes the runtime run socket completions on its polling thread, which saves a thread switch. The runtime reads this
    // variable once, when the first socket is created. It suits only handlers that rarely block. A monitor's handlers block only
    // on its disk, and it cannot reply before those writes finish anyway.
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    public static Command Create()
    {
        var id = new Option<string>("--id") { Description = "Monitor ID, for example a for mon.a", Required = true };
        var data = new Option<string>("--data") { Description = "Data directory, created by 'mgrp mon mkfs'", Required = true };
        var hosts = new Option<string[]>("--mon-host")
        {
            Description = "Addresses of monitors to probe in addition to those in the monmap",
            AllowMultipleArgumentsPerToken = true,
        };
        var address =
            new Option<string?>("--public-addr") { Description = "Listen address of a joining monitor that is not in the monmap yet" };
        var bind = new Option<string?>("--public-bind-addr")
        {
            Description = "Listen on this address, if the address in the monmap is forwarded to it",
        };
        var secure = new Option<bool>("--secure-only") { Description = "Refuse connections that are not encrypted" };
        var settings = new Option<string[]>("--option", "-o")
        {
            Description = "A Ceph option as NAME=VALUE, in seconds or percent, for example mon_lease=1; can be repeated",
        };
        var noLegacy = new Option<bool>("--no-v1") { Description = "Do not listen on the monmap's messenger v1 address" };
        var verbose = new Option<bool>("--verbose") { Description = "Log debug messages" };
        var command = new Command("run", "Run a monitor in the foreground")
        {
            id, data, hosts, address, bind, secure, noLegacy, settings, verbose,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var joining = parsed.GetValue(address) is { } text ? Address(text) : EntityAddressVector.Empty;
            var options = new MonitorDaemonOptions
            {
                Name = parsed.GetRequiredValue(id),
                Directory = new MonitorDirectory(parsed.GetRequiredValue(data)),
                Hints = [.. (parsed.GetValue(hosts) ?? []).Select(Address)],
                FindJoiningAddresses = () => joining,
                BindAddress = BindAddress(parsed.GetValue(bind) ?? ""),
                Modes = parsed.GetValue(secure) ? [ConnectionMode.Secure] : [ConnectionMode.Secure, ConnectionMode.Crc],
            };
            string[] implied = ["mon_cluster_log_file=$channel.log", $"ms_bind_msgr1={!parsed.GetValue(noLegacy)}"];
            foreach (var setting in implied.Concat(parsed.GetValue(settings) ?? []))
            {
                if (!options.TryApply(setting, out options, out var error))
                {
                    throw new CommandLineException(error);
                }
            }

            return RunAsync(
                options,
                parsed.GetValue(verbose) ? LogLevel.Debug : LogLevel.Information,
                parsed.InvocationConfiguration.Output,
                cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        MonitorDaemonOptions options, LogLevel level, TextWriter output, CancellationToken cancellationToken)
    {
        using var loggers = LoggerFactory.Create(builder => builder.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.UseUtcTimestamp = true;
            console.TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";
        }).SetMinimumLevel(level));
        string Expand(string file) => Path.Combine(
            options.Directory.Path,
            new StringBuilder(file).Replace("$cluster", "ceph").Replace("$name", "mon.$id").Replace("$id", options.Name).ToString());
        await using var files = new ClusterLogFiles(Expand, null);
        options = options with { ClusterLog = files };
        return await ServeAsync(options, Path.Combine(options.Directory.Path, "mon.asok"), loggers, output, cancellationToken);
    }

    internal static Task<int> ServeAsync(
        MonitorDaemonOptions options, string adminSocket, ILoggerFactory loggers, TextWriter output, CancellationToken cancellationToken) =>
        DaemonHost.RunAsync(
            new RunMarker(options.Directory.Path, $"mon.{options.Name}", loggers.CreateLogger<RunMarker>()),
            (notices, stopping) => ServeAsync(options, adminSocket, loggers, output, notices, stopping),
            cancellationToken);

    private static async Task<string> StatusAsync(MonitorDaemon daemon, CancellationToken cancellationToken) =>
        await daemon.AskAsync("""{"prefix":"mon_status"}""", cancellationToken) is { Result: 0 } reply
            ? JsonElement.Parse(reply.Data.Span).GetProperty("state").ToString()
            : "ending";

    private static async Task<int> ServeAsync(
        MonitorDaemonOptions options,
        string adminSocket,
        ILoggerFactory loggers,
        TextWriter output,
        ServiceNotices notices,
        CancellationToken cancellationToken)
    {
        Environment.SetEnvironmentVariable(InlineCompletions, "1");
        using var transport = new SocketTransport();
        var config = options.Monitor.Config.With(ConfigLevel.Startup, MonitorKeys.Host.Name, HostName.WithoutDomain);
        options = options.With(config) with { IsPatient = true };
        try
        {
            await using var daemon = await MonitorDaemon.StartAsync(options, transport, WakingTime.Instance, loggers, cancellationToken);
            await using var socket = adminSocket.Length > 0 ? MonitorSocket.Start(adminSocket, daemon, loggers) : null;
            notices.ReportReady(token => StatusAsync(daemon, token));
            output.WriteLine($"READY mon.{options.Name} at {daemon.Addresses}");
            await output.FlushAsync(cancellationToken);
            var exit = await daemon.Completion.WaitAsync(cancellationToken);
            return exit.IsFailure ? throw new CommandLineException(exit.Reason, ExitCode.Failure) : ExitCode.Success;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Success; // A requested shutdown.
        }
        catch (AddressInUseException error)
        {
            throw new CommandLineException(
                $"mon.{options.Name} cannot listen: {error.Message}; check whether it is already running", ExitCode.Failure);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            var address = options.BindAddress is { } bind ? $"public_bind_addr {bind.Address}" : "its address in the monmap";
            throw new CommandLineException(
                $"mon.{options.Name} cannot listen: {address} is not an address of this host; set --public-bind-addr to one that is",
                ExitCode.Failure);
        }
        catch (Exception error) when (error is MonitorStoreException or SocketException or IOException)
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }
    }

    internal static IPEndPoint? BindAddress(string text)
    {
        if (text is "" or "-")
        {
            return null;
        }

        if (EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddress? address) && address.EndPoint is { } endPoint)
        {
            return endPoint;
        }

        throw new CommandLineException($"public_bind_addr '{text}' is not an address; use IP or IP:PORT", ExitCode.Failure);
    }

    private static EntityAddressVector Address(string text)
    {
        if (MonitorAddresses.Usual(text) is { } both)
        {
            return both;
        }

        if (EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? addresses) && addresses.Msgr2 is not null)
        {
            return addresses;
        }

        throw new CommandLineException($"'{text}' is not an address; use IP:PORT");
    }
}
