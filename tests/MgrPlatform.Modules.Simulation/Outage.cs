namespace MgrPlatform.Modules.Simulation;

/// <summary>A service that can be down, and that its clients then wait for.</summary>
internal sealed class Outage
{
    private TaskCompletionSource? _ended;

    public bool IsDown => _ended is not null;

    public Task WhenUp => _ended?.Task ?? Task.CompletedTask;

    public void Begin() => _ended ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void End()
    {
        _ended?.SetResult();
        _ended = null;
    }
}
