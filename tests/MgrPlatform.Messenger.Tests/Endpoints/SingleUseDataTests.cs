using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Tests.Endpoints;

public sealed class SingleUseDataTests
{
    private const int Length = (3 << 20) + 5;

    private readonly byte[] _expected = new byte[Length];
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SingleUseDataTests() => new Random(1).NextBytes(_expected);

    [Theory]
    [InlineData(ConnectionMode.Secure)]
    [InlineData(ConnectionMode.Crc)]
    public async Task Single_use_data_is_framed_in_place_between_other_messages_and_then_released(ConnectionMode mode)
    {
        using var transport = new SocketTransport();
        await using var ends = await TestEndpoints.StartAsync(transport);
        ends.Connect(mode: mode);
        var (server, _) = await ends.ServerHandler.SkipToAsync<RecordingHandler.Ready>();
        var (first, second) = (NewData(), NewData());

        server.Send(new OutgoingMessage(1, 1, 1, new byte[1]));
        server.Send(new OutgoingMessage(1, 1, 1, new byte[2048], Data: first.Memory));
        server.Send(new OutgoingMessage(1, 1, 1, default, Data: second.Memory));
        server.Send(new OutgoingMessage(1, 1, 1, new byte[4]));

        await ExpectAsync(ends, 1, []);
        await ExpectAsync(ends, 2048, _expected);
        await ExpectAsync(ends, 0, _expected);
        await ExpectAsync(ends, 4, []);
        Assert.True(_released.Task.IsCompleted);
        Assert.Throws<ObjectDisposedException>(() => first.Memory);
        Assert.Throws<ObjectDisposedException>(() => second.Memory);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 5000)]
    public async Task Single_use_data_is_copied_in_a_lossless_session_or_after_a_long_front_segment(bool isLossy, int front)
    {
        var policy = new PeerPolicy(isLossy);
        await using var ends = await TestEndpoints.StartAsync(prepare: prepared => prepared.ServerPolicy = policy);
        ends.Connect(policy);
        var (server, _) = await ends.ServerHandler.SkipToAsync<RecordingHandler.Ready>();
        var data = NewData();

        server.Send(new OutgoingMessage(1, 1, 1, new byte[front], Data: data.Memory));

        await ExpectAsync(ends, front, _expected);
        Assert.True(data.GetSpan().SequenceEqual(_expected));
    }

    [Fact]
    public async Task Single_use_data_is_released_when_the_connection_is_cut_during_the_send()
    {
        await using var ends = await TestEndpoints.StartAsync();
        ends.Connect();
        var (server, _) = await ends.ServerHandler.SkipToAsync<RecordingHandler.Ready>();
        var data = new SingleUseData(Length, part =>
        {
            server.CutOff("the first part was sent");
            Discard(part);
        });

        server.Send(new OutgoingMessage(1, 1, 1, default, Data: data.Memory));

        await ends.ClientHandler.SkipToAsync<RecordingHandler.Closed>();
        await _released.Task.WaitAsync(TestContext.Current.CancellationToken);
        Assert.False(ends.ClientHandler.Saw<IncomingMessage>());
    }

    private static async Task ExpectAsync(TestEndpoints ends, int front, byte[] data)
    {
        var (_, message) = await ends.ClientHandler.SkipToAsync<IncomingMessage>();
        Assert.Equal(front, message.Front.Length);
        Assert.True(message.Data.Span.SequenceEqual(data));
    }

    private SingleUseData NewData()
    {
        var data = new SingleUseData(Length, Discard);
        _expected.CopyTo(data.GetSpan());
        return data;
    }

    private void Discard(Span<byte> part)
    {
        part.Clear();
        if (part.Length >= Length)
        {
            _released.TrySetResult();
        }
    }
}
