using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Manager.Term;

/// <summary>The one loop that owns the state of a term. It handles one input at a time.</summary>
internal sealed class TermLoop(
    InputQueue<TermInput> inputs,
    TickTimer timer,
    TermCancellation cancellation,
    ClusterState state,
    MapFollower maps,
    MetadataFetcher metadata,
    TermServer server,
    TermTick tick,
    TimeProvider time)
{
    private readonly TaskCompletionSource _hasBegun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of inputs that the loop has taken.</summary>
    public int Turns { get; private set; }

    public TickTimer Timer => timer;

    public async Task RunAsync(StallTimer stalls)
    {
        await foreach (var input in inputs.ReadAllAsync())
        {
            Turns++;
            stalls.SetStep(input.GetType().Name);
            await HandleAsync(input);
            stalls.SetStep(null);
        }
    }

    /// <summary>Makes the term active. Completes when the loop has also handled all earlier inputs.</summary>
    public Task BeginAsync()
    {
        inputs.Post(new TermInput.Begun());
        return _hasBegun.Task;
    }

    /// <summary>The replies arrive as inputs.</summary>
    public void FetchAllMetadata() => metadata.AskAll();

    /// <summary>Cancels background work and ignores further ticks. The loop still follows the maps, for the modules that stop.</summary>
    public Task CancelWorkAsync() => cancellation.CancelAsync();

    /// <summary>Lets <see cref="RunAsync"/> return after the inputs that are queued.</summary>
    public void Complete() => inputs.Complete();

    /// <inheritdoc cref="TermTick.WhenDoneAsync"/>
    public Task WhenWorkIsDoneAsync() => tick.WhenDoneAsync();

    private async Task HandleAsync(TermInput input)
    {
        Func<Task> action = input switch
        {
            TermInput.FromMonitor received => async () => maps.Apply(received.What, time.GetUtcNow()),
            TermInput.Begun => async () => OnBegun(),
            TermInput.OptionsChanged => async () => OnOptionsChanged(),
            TermInput.QueriesChanged => async () => server.SendChangedQueries(),
            TermInput.AllOsdsReported => async () => timer.PostTick(), // The first report to the monitors need not wait for a tick.
            TermInput.MetadataKnown known => async () => metadata.TakeMetadata(known),
            TermInput.Tick => TickAsync,
        };
        await action();
    }

    private void OnBegun()
    {
        maps.Begin(time.GetUtcNow());
        _hasBegun.TrySetResult();
    }

    private void OnOptionsChanged()
    {
        state.PublishConfig();
        server.Configure(state.Config);
        timer.SetPeriod(TermOptions.TickPeriod(state.Config));
    }

    private async Task TickAsync()
    {
        if (!cancellation.Token.IsCancellationRequested)
        {
            await tick.RunAsync(timer.Period, time.GetUtcNow());
            timer.MarkHandled();
        }
    }
}
