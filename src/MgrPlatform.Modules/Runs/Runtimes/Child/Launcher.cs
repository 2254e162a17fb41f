using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>
/// A child that starts runners: Python's forking parent, or mgrp-shared. Requests and events are JSON lines on its stdin and stdout, each
/// with the <c>id</c> of a run. It exits when its stdin closes.
/// </summary>
internal sealed class Launcher : IAsyncDisposable
{
    private const int MaxLineLength = 128 * 1024;

    private static long _lastId;

    private readonly ConcurrentDictionary<long, Action<JsonElement>> _listeners = new();
    private readonly Channel<JsonObject> _orders = Channel.CreateBounded<JsonObject>(4096);
    private readonly string _mark;
    private readonly Task<string> _exited;

    /// <param name="errors">Takes its stderr.</param>
    public Launcher(LaunchPlan plan, string runDirectory, RunOutput errors)
    {
        _mark = ChildFamily.MarkOf(runDirectory, $"launcher-{NextId()}");
        var process = OwnProcess.Spawn(
            plan.Program, plan.Arguments, OwnProcess.Inherited.SetItems(plan.Environment).Add(ChildFamily.Mark, _mark), "/");
        Id = process.Id;
        OrphanReaper.Add(Id);
        var (input, output, error) =
            (process.StandardInput.BaseStream, process.StandardOutput.BaseStream, process.StandardError.BaseStream);
        _exited = OwnProcess.ExitOfAsync(process);
        Ended = RunAsync(input, output, error, errors);
    }

    public int Id { get; }

    /// <summary>Completes with a description of the exit, once the process and all others in its session are gone.</summary>
    public Task<string> Ended { get; }

    public bool HasExited => _exited.IsCompleted;

    public bool HasFailed => _exited.IsCompletedSuccessfully && _exited.Result != IRunProcess.Describe(0);

    public static long NextId() => Interlocked.Increment(ref _lastId);

    /// <param name="onEvent">Receives the run's events up to its <c>exit</c> or <c>refused</c>, in order.</param>
    public void Order(long id, JsonObject order, Action<JsonElement>? onEvent = null)
    {
        if (onEvent is not null)
        {
            _listeners[id] = onEvent;
        }

        order["id"] = id;
        if (!_orders.Writer.TryWrite(order))
        {
            Kill(); // The launcher has stopped reading.
        }
    }

    public void Kill()
    {
        if (!HasExited)
        {
            Posix.Signal(Id, Posix.SignalKill);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await Ended;
    }

    private async Task<string> RunAsync(Stream input, Stream output, Stream error, RunOutput errors)
    {
        await using Stream orders = input, news = output, complaints = error;
        var pipes = Task.WhenAll(WriteAsync(orders), Task.Run(() => ReadAsync(PipeReader.Create(news))), errors.PumpAsync(complaints));
        var how = await _exited;
        _orders.Writer.TryComplete();
        await ChildFamily.EndMarkedAsync(_mark, Id);
        OrphanReaper.Remove(Id);
        await pipes.CompletesWithinAsync(TimeSpan.FromMilliseconds(200));
        return how + errors.LastOutput;
    }

    private async Task WriteAsync(Stream orders)
    {
        await foreach (var order in _orders.Reader.ReadAllAsync())
        {
            await orders.WriteAsync(Encoding.UTF8.GetBytes(order.ToJsonString() + '\n'));
        }
    }

    private async Task ReadAsync(PipeReader reader)
    {
        try
        {
            while (await reader.ReadAsync() is { IsCompleted: false, Buffer: { Length: < MaxLineLength } rest })
            {
                while (rest.PositionOf((byte)'\n') is { } end)
                {
                    var news = JsonElement.Parse(rest.Slice(0, end).ToArray());
                    var id = news.GetProperty("id").GetInt64();
                    _listeners.GetValueOrDefault(id)?.Invoke(news);
                    if (news.TryGetProperty("exit", out _) || news.TryGetProperty("refused", out _))
                    {
                        _listeners.TryRemove(id, out _);
                    }

                    rest = rest.Slice(rest.GetPosition(1, end));
                }

                reader.AdvanceTo(rest.Start, rest.End);
            }
        }
        finally
        {
            Kill(); // Also after invalid output, which a module can write to this pipe.
        }
    }
}
