using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Integration.Tests.Descriptions;

/// <summary>A daemon without cephx that declares the commands that a test chooses, and echoes every command.</summary>
internal class MockDaemon(EntityType type, params string[] signatures) : IPeerHandler, IAsyncDisposable
{
    private readonly ConcurrentDictionary<PeerConnection, bool> _clients = [];
    private readonly ConcurrentQueue<string> _prefixes = [];
    private MessengerEndpoint? _endpoint;

    public IPEndPoint EndPoint { get; } = new(IPAddress.Loopback, FreePorts.OfKernel(1)[0]);

    public EntityAddressVector Addresses => new([new EntityAddress(EntityAddressType.Msgr2, 0, EndPoint)]);

    public string[] Signatures { get; set; } = signatures;

    /// <summary>What every client gets, so that one that reconnects stays the same instance, as it does with cephx.</summary>
    public ulong GlobalId { get; set; } = 4000;

    public int CountOf(string prefix) => _prefixes.Count(received => received == prefix);

    public async Task StartAsync()
    {
        var local = new LocalEntity(type, EntityAddressVector.Empty, Nonce: 0, Number: 0);
        _endpoint = new MessengerEndpoint(
            local, MessengerOptions.Default, new SocketTransport(), TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);
        var options = new AcceptOptions(() => new NoneServerAuthenticator(_ => GlobalId), static _ => PeerPolicy.Lossy, this);
        await _endpoint.ListenAsync([EndPoint], options, CancellationToken.None);
    }

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _endpoint, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    public ValueTask OnReadyAsync(PeerConnection connection)
    {
        _clients[connection] = true;
        return ValueTask.CompletedTask;
    }

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        foreach (var reply in Handle(MessageCodec.Decode(message.Header, message.Front, message.Middle, message.Data)))
        {
            connection.Send(reply, message.Header.TransactionId);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason)
    {
        _clients.TryRemove(connection, out _);
        return ValueTask.CompletedTask;
    }

    protected virtual IEnumerable<Message> Handle(Message message) =>
        message is MCommand command ? [new MCommandReply(0, "") { Data = Execute(command.Command[0]) }] : [];

    protected virtual string? FindOutput(string prefix) => null;

    protected ReadOnlyMemory<byte> Execute(string command)
    {
        var prefix = $"{JsonNode.Parse(command)!["prefix"]}";
        _prefixes.Enqueue(prefix);
        var declared = Signatures.Select(static signature => new CommandDeclaration(signature, "", "rw"));
        return prefix == CommandDescriptions.Prefix
            ? JsonBytes.Write(json => CommandDescriptions.WriteVerbatim(json, declared, isFull: true))
            : Encoding.UTF8.GetBytes(FindOutput(prefix) ?? command);
    }

    protected void Publish(Message message)
    {
        foreach (var client in _clients.Keys)
        {
            client.Send(message);
        }
    }
}
