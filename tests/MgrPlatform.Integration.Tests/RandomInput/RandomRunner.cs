using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.RandomInput;

/// <summary>A runner that connects after <c>module attach</c>, and sends mutated declarations, requests and responses.</summary>
internal sealed class RandomRunner(int seed, Action<string> trace) : IAsyncDisposable
{
    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Mutator _requests = new(seed);
    private readonly Mutator _responses = new(seed / 2); // Separate, because the order of the host's requests depends on timing.
    private readonly ConcurrentDictionary<long, TaskCompletionSource<string>> _calls = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _sendLock = new();
    private Task _reading = Task.CompletedTask;
    private long _lastId;

    public bool IsConnected => !_reading.IsCompleted;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="attachLine">The output of <c>module attach</c>.</param>
    /// <returns>Whether the host has accepted the declarations.</returns>
    public async Task<bool> StartAsync(string attachLine, string declarations)
    {
        string Variable(string name) => attachLine.Split($"{name}=")[1].Split(' ')[0];
        try
        {
            await _socket.ConnectAsync(new UnixDomainSocketEndPoint(Variable("MGRP_SOCKET")), Token);
        }
        catch (SocketException)
        {
            return false; // The line belongs to the previous runner, whose end the host has not handled yet.
        }

        _reading = ReadAsync(declarations);
        await CallAsync("hello", $$"""{"token": "{{Variable("MGRP_TOKEN")}}", "protocol": {"min": 1, "max": 1}, "module": "noise"}""");
        return await Task.WhenAny(_started.Task, _reading).WaitAsync(Eventually.Limit, Token) == _started.Task;
    }

    /// <summary>The host must respond or close the connection.</summary>
    /// <returns>The response, or an empty text.</returns>
    public async Task<string> SendRequestAsync()
    {
        var (method, parameters) = _requests.Pick(RunnerSamples.Requests);
        var response = await CallAsync(method, _requests.MutateJson(parameters));
        if (method == "begin_transaction" && response.Length > 0 && JsonNode.Parse(response)?["result"] is { } begun)
        {
            await CallAsync("end_transaction", begun.ToJsonString()); // The next one would wait for its timeout.
        }

        return response;
    }

    public void SendNotification()
    {
        var (method, parameters) = _requests.Pick(RunnerSamples.Notifications);
        Send($$"""{"jsonrpc": "2.0", "method": "{{method}}", "params": {{_requests.MutateJson(parameters)}} }""");
    }

    /// <summary>Sends a line that usually ends the run.</summary>
    public void SendLastLine()
    {
        const string Line = """{"jsonrpc": "2.0", "method": "serve_ended", "params": {"error": {"message": "m", "traceback": "t"}}}""";
        Send(_requests.OneIn(3) ? _requests.MutateText(Line) : _requests.MutateJson(Line));
    }

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        await _reading;
    }

    private async Task<string> CallAsync(string method, string parameters)
    {
        var id = ++_lastId;
        var response = _calls[id] = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        Send($$"""{"jsonrpc": "2.0", "id": {{id}}, "method": "{{method}}", "params": {{parameters}} }""");
        await Task.WhenAny(response.Task, _reading).WaitAsync(Eventually.Limit, Token);
        return response.Task.IsCompleted ? await response.Task : "";
    }

    private void Send(string message)
    {
        var line = message.Replace('\n', ' ');
        trace(line);
        try
        {
            lock (_sendLock)
            {
                _socket.Send(Encoding.UTF8.GetBytes(line + "\n"));
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The reader notices that the connection is closed.
        }
    }

    private async Task ReadAsync(string declarations)
    {
        using var reader = new StreamReader(new NetworkStream(_socket, ownsSocket: true));
        try
        {
            while (await reader.ReadLineAsync(Token) is { } line)
            {
                var message = JsonElement.Parse(line, new JsonDocumentOptions { MaxDepth = 256 });
                if (!message.TryGetProperty("id", out var id) || id.ValueKind != JsonValueKind.Number)
                {
                    continue;
                }

                if (message.TryGetProperty("method", out var method))
                {
                    Send($$"""{"jsonrpc": "2.0", "id": {{id}}, {{Respond(method.GetString()!, declarations)}} }""");
                    if (method.ValueEquals("shutdown"))
                    {
                        return;
                    }
                }
                else if (_calls.TryRemove(id.GetInt64(), out var call))
                {
                    call.SetResult(line);
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The host may close the connection for any invalid message.
        }
    }

    private string Respond(string method, string declarations)
    {
        if (method == "start")
        {
            _started.TrySetResult();
        }

        return method switch
        {
            "initialize" => $"\"result\": {declarations}",
            "start" or "ping" or "import_state" => "\"result\": {}",
            _ when _responses.OneIn(4) => $"\"error\": {_responses.MutateJson(RunnerSamples.Error)}",
            _ => $"\"result\": {_responses.MutateJson(RunnerSamples.Results.GetValueOrDefault(method, "{}"))}",
        };
    }
}
