using System.Net.Sockets;
using System.Text;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>The host's side of frames, against a runner that the test plays on a real socket.</summary>
public sealed class FrameTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static byte[] Response => Frame(FrameKind.Message, 1, """{"jsonrpc":"2.0","id":1,"result":{"status":200}}""");

    [Fact]
    public async Task A_request_has_the_bytes_of_the_specification()
    {
        await using var runner = await Runner.StartAsync();
        const string Head = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"route\",\"params\":{}}\n";

        runner.Connection.Begin("route", static _ => { }, new MessageBody { Bytes = new byte[] { 0xFF, 0x0A } });

        byte[] expected = [0xFF, 1, 0, 0, 0, 0, 54, 0, 0, 0, 2, 0, 0, 0, .. Encoding.UTF8.GetBytes(Head), 0xFF, 0x0A];
        var sent = new byte[expected.Length];
        await runner.Stream.ReadExactlyAsync(sent, Token);
        Assert.Equal(expected, sent);
    }

    [Fact]
    public async Task A_stream_that_arrives_byte_by_byte_between_lines_is_whole()
    {
        await using var runner = await Runner.StartAsync();
        var reading = await runner.OpenResponseAsync();

        byte[] bytes =
            [.. Frame(FrameKind.Part, 1, "", "a\n"), .. "\n"u8, .. Frame(FrameKind.Part, 1, "", "b"), .. Frame(FrameKind.End, 1)];
        foreach (var one in bytes)
        {
            await runner.Stream.WriteAsync(new[] { one }, Token);
        }

        Assert.Equal("a\nb", await reading);
    }

    [Fact]
    public async Task A_runner_that_exceeds_its_credit_is_disconnected()
    {
        await using var runner = await Runner.StartAsync();
        runner.Connection.Begin("route", static _ => { }, MessageBody.Empty);

        await runner.Stream.WriteAsync((byte[])[.. Response, .. Frame(FrameKind.Part, 1, "", "a")], Token);

        Assert.Contains("exceeds its credit", await runner.Connection.Ended.WaitAsync(Eventually.Limit, Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Random_and_truncated_frames_close_only_their_connection_and_complete_no_stream()
    {
        await using var healthy = await Runner.StartAsync();
        var untouched = await healthy.OpenResponseAsync();
        for (var seed = 0; seed < 400; seed++)
        {
            var random = new Random(seed);
            await using var runner = await Runner.StartAsync();
            var reading = await runner.OpenResponseAsync();
            byte[] bytes = [.. Enumerable.Range(0, random.Next(1, 6)).SelectMany(_ => RandomFrame(random))];
            var end = Frame(FrameKind.End, 1);

            await runner.Stream.WriteAsync((byte[])[.. bytes, .. end.AsSpan(0, random.Next(end.Length))], Token);
            runner.Stream.Socket.Shutdown(SocketShutdown.Send);

            await runner.Connection.Ended.WaitAsync(Eventually.Limit, Token);
            Assert.True(await Record.ExceptionAsync(() => reading.WaitAsync(Eventually.Limit, Token)) is IOException, $"seed {seed}");
        }

        await healthy.Stream.WriteAsync((byte[])[.. Frame(FrameKind.Part, 1, "", "whole"), .. Frame(FrameKind.End, 1)], Token);
        Assert.Equal("whole", await untouched);
    }

    /// <summary>Any frame but a valid end of stream 1, with some bytes of its header or content replaced.</summary>
    private static byte[] RandomFrame(Random random)
    {
        string[] heads =
        [
            "", "{}", "[]", "{", """{"bytes":-1}""", """{"bytes":1e99}""", """{"bytes":"a","offset":[]}""", """{"message":7}""",
            """{"message":"\ud800"}""", """{"id":1,"result":{"body_file":"/"}}""", """{"id":2,"method":"call_route","params":3}""",
            """{"method":"log"}""", """{"id":9,"error":{}}""",
        ];
        var kind = (FrameKind)random.Next(8);
        var stream = (uint)random.Next(kind == FrameKind.End ? 2 : 0, 4);
        var frame = Frame(kind, stream, heads[random.Next(heads.Length)], new string('x', random.Next(2) * 9));
        for (var changes = random.Next(4) - 1; changes > 0; changes--)
        {
            frame[random.Next(6, frame.Length)] = (byte)random.Next(256);
        }

        return frame;
    }

    private static byte[] Frame(FrameKind kind, uint stream, string head = "", string data = "") =>
        FrameHeader.Create(kind, stream, Encoding.UTF8.GetBytes(head), Encoding.UTF8.GetBytes(data)).Written.ToArray();

    private sealed class Runner(RpcConnection connection, NetworkStream stream) : IAsyncDisposable
    {
        public RpcConnection Connection => connection;

        public NetworkStream Stream => stream;

        public static async Task<Runner> StartAsync()
        {
            using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            var address = new UnixDomainSocketEndPoint($"\0mgrp-{Guid.NewGuid():N}");
            listener.Bind(address);
            listener.Listen();
            var theirs = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await theirs.ConnectAsync(address, Token);
            var ours = new NetworkStream(await listener.AcceptAsync(Token), ownsSocket: true);
            var connection = new RpcConnection(ours, new ScriptedHandler(), new RpcLimits()) { TakesFrames = true };
            connection.Start();
            return new Runner(connection, new NetworkStream(theirs, ownsSocket: true));
        }

        /// <summary>Responds to a request with stream 1, whose reader has then granted its credit.</summary>
        public async Task<Task<string>> OpenResponseAsync()
        {
            var call = connection.Begin("route", static _ => { }, MessageBody.Empty);
            await stream.WriteAsync(Response, Token);
            await call.Reply.WaitAsync(Eventually.Limit, Token);
            return new StreamReader(call.ReadBody!()!.Open()).ReadToEndAsync(Token);
        }

        public async ValueTask DisposeAsync()
        {
            await connection.DisposeAsync();
            await stream.DisposeAsync();
        }
    }
}
