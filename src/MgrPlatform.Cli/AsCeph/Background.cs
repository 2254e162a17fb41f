using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using MgrPlatform.CephTool;
using MgrPlatform.Cli.Daemons;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>
/// Starts a daemon in the background. Without <c>-f</c>, Ceph's daemons fork, which .NET cannot do. This class starts the program
/// again in a new session and waits for its sd_notify message, as systemd would. A failed start therefore still reports its error
/// and exit code.
/// </summary>
internal static class Background
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    public static async Task<int> StartAsync(string[] subcommand, CancellationToken cancellationToken)
    {
        var name = $"mgrp-{Guid.NewGuid():N}";
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint('\0' + name));

        // Under NativeAOT, avoid ProcessPath: it resolves the link mgrp-mon, from which a monitor gets its process name.
        var program = RuntimeFeature.IsDynamicCodeSupported
            ? Environment.ProcessPath!
            : Path.Combine(AppContext.BaseDirectory, SiblingProgram.For(subcommand));
        string[] start = Path.GetFileName(program) switch
        {
            "dotnet" => [program, Environment.GetCommandLineArgs()[0], .. subcommand],
            var file when file == subcommand[0] => [program, .. subcommand[1..]],
            _ => [program, .. subcommand],
        };
        using var daemon = Process.Start(new ProcessStartInfo(start[0], start[1..])
        {
            StartDetached = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { [ServiceNotices.SocketVariable] = '@' + name },
        })!;
        var ended = daemon.StandardError.BaseStream.CopyToAsync(Console.OpenStandardError(), CancellationToken.None);
        var ready = socket.ReceiveAsync(new byte[1024], CancellationToken.None).AsTask();
        var first = await Task.WhenAny(ready, ended, Task.Delay(StartTimeout, cancellationToken));
        if (first == ended)
        {
            await daemon.WaitForExitAsync(cancellationToken);
            return daemon.ExitCode;
        }

        return first == ready
            ? ExitCode.Success
            : throw new CommandLineException($"process {daemon.Id} is still running but is not ready yet; see its log", ExitCode.Failure);
    }
}
