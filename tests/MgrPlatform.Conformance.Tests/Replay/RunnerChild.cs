using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;

namespace MgrPlatform.Conformance.Tests.Replay;

/// <summary>A real runner as a child, and the host's end of its connection.</summary>
internal sealed class RunnerChild : IAsyncDisposable
{
    private const int MaxWaiting = 100_000;

    private readonly Process _process;
    private readonly NetworkStream _stream;
    private readonly Task _reading;
    private readonly Task<int>? _reportedExit;
    private readonly StringBuilder _output;
    private readonly Channel<WireItem> _received = Channel.CreateBounded<WireItem>(MaxWaiting);

    private RunnerChild(Process process, Socket socket, StringBuilder output, Task<int>? reportedExit)
    {
        _reportedExit = reportedExit;
        _process = process;
        _stream = new NetworkStream(socket, ownsSocket: true);
        _output = output;
        _reading = ReadAsync();
    }

    /// <summary>The PID of the connected peer, from SO_PEERCRED.</summary>
    public int ProcessId
    {
        get
        {
            var credentials = new byte[12];
            _stream.Socket.GetRawSocketOption(1, 17, credentials);
            return BitConverter.ToInt32(credentials);
        }
    }

    /// <summary>What the runner wrote to stdout and stderr so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    public static async Task<RunnerChild> StartAsync(
        string interpreter, SdkUnderTest sdk, IReadOnlyDictionary<string, string> environment, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(interpreter, [sdk.Runner, sdk.Folder])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true
        };
        start.Environment.Remove("CEPH_CONF"); // With it Python would not ask the host where the cluster is.
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(environment["MGRP_SOCKET"]));
        listener.Listen(1);
        var output = new StringBuilder();
        var process = Process.Start(start) ?? throw new InvalidOperationException($"{interpreter} did not start");
        TaskCompletionSource<int>? exit = sdk.IsLauncher ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
        if (sdk.IsLauncher)
        {
            await process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(new
            {
                id = 1, language = sdk.Language, sdk = sdk.Folder, environment, stdout = "/dev/stderr", stderr = "/dev/stderr",
                python = SdkUnderTest.Of("python").RequireInterpreter(),
            }));
        }
        else
        {
            process.StandardInput.Close();
        }

        process.OutputDataReceived += Keep;
        process.ErrorDataReceived += Keep;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        try
        {
            var socket = await listener.AcceptAsync(cancellationToken);
            return new RunnerChild(process, socket, output, exit?.Task);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            throw new TimeoutException($"the runner did not connect. It said: {output}");
        }

        void Keep(object sender, DataReceivedEventArgs line)
        {
            if (exit is not null && line.Data is ['{', ..] && JsonNode.Parse(line.Data)!["exit"] is { } code)
            {
                exit.TrySetResult((int)code);
            }

            lock (output)
            {
                output.AppendLine(line.Data);
            }
        }
    }

    public async Task SendAsync(WireItem item, CancellationToken cancellationToken) =>
        await _stream.WriteAsync(item.Encode(), cancellationToken);

    /// <summary>The runner's next line or frame, or null when it has closed the connection.</summary>
    public async Task<WireItem?> ReceiveAsync(CancellationToken cancellationToken) =>
        await _received.Reader.WaitToReadAsync(cancellationToken) && _received.Reader.TryRead(out var item) ? item : null;

    public void Close() => _stream.Dispose();

    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken)
    {
        if (_reportedExit is not null)
        {
            return await _reportedExit.WaitAsync(cancellationToken);
        }

        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
        }

        await _stream.DisposeAsync();
        await _reading;
        _process.Dispose();
    }

    private async Task ReadAsync()
    {
        try
        {
            var reader = new BufferedStream(_stream, 65536); // Not disposed, because that would close the socket.
            while (await WireItem.ReadAsync(reader) is { } item)
            {
                await _received.Writer.WriteAsync(item);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or NotSupportedException)
        {
            // The runner went away, or the test hung up: both end the conversation. BufferedStream reports a closed stream as unsupported.
        }
        finally
        {
            _received.Writer.TryComplete();
        }
    }
}
